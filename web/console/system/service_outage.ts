// Describes why a service is unavailable and what the operator should do. Only a process that has
// exited is restarted automatically. Has no side effects.
import type { Service } from './state';

export const HUNG_PROCESS_ADVICE =
  'A process that hangs for 60 s is restarted for you. With Compose, restart its container.';

// `code` is a check code of GET /readyz. An unknown code is reported with the service's `problem`
// text.
export function describeOutage({ name, code, problem }: Pick<Service, 'name' | 'code' | 'problem'>): {
  status: string;
  advice: string;
} {
  if (code === 'forced_open')
    return {
      status: 'is disabled',
      advice: `An operator forced the breaker of ${name} open. Clear the override under Breakers.`,
    };
  if (code === 'no_standby') return { status: 'is waiting for its standby', advice: `${name} reports: \`${problem}\`` };
  if (code === 'writes_failing') return { status: 'cannot store orders', advice: `${name} reports: \`${problem}\`` };
  if (name === 'postgresql')
    return { status: 'is down', advice: `Check the database if this persists: \`${problem}\`` };
  if (code === 'unresponsive') return { status: 'is unresponsive', advice: `Wait a moment. ${HUNG_PROCESS_ADVICE}` };
  if (code === 'unreachable')
    return {
      status: 'is down',
      advice: 'None yet: a crashed process restarts automatically. If it stays down: `./bookstore logs`',
    };
  return { status: 'is failing', advice: `Check \`./bookstore logs\` if this persists: ${problem}.` };
}
