// The types of the HTTP API. `npm run types` in tests/pages generates api_schema.d.ts from the OpenAPI document. The
// bundler drops type imports, so the build does not need that file.
import type { components, operations } from './api_schema';

// A named schema of the document, such as Schema<'Book'>.
export type Schema<Name extends keyof components['schemas']> = components['schemas'][Name];

// The body of an operation's 200 response, for those without a named schema.
export type Result<Name extends keyof operations> =
  operations[Name]['responses'] extends { 200: { content: { 'application/json': infer Body } } } ? Body : never;
