// Why a service is missing decides what a person must do: only one that has died comes back by itself. Pure.
import type { Service } from './state';

export const IF_IT_HANGS = 'One that hangs is not started again: `./bookstore status` has its pid, and after `kill -9` it comes back.';

// By the codes of /readyz. What is not known here is quoted.
export function absence({ name, code, problem }: Pick<Service, 'name' | 'code' | 'problem'>): { is: string; todo: string } {
  if (code === 'switched_off') return { is: 'is switched off', todo: `A person said that ${name} is not to be asked. End that under Breakers.` };
  if (code === 'no_standby') return { is: 'waits for its standby', todo: `${name} says: \`${problem}\`` };
  if (name === 'postgresql') return { is: 'is gone', todo: `Look at the database if this lasts: \`${problem}\`` };
  if (code === 'no_answer') return { is: 'does not answer', todo: `Wait a moment. ${IF_IT_HANGS}` };
  if (code === 'unreachable') return { is: 'is gone', todo: 'Nothing yet: one that has died is started again. If it stays away: `./bookstore logs`' };
  return { is: 'is failing', todo: `Look into \`./bookstore logs\` if this lasts: ${problem}.` };
}
