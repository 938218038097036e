// The types of the HTTP API. `npm run schema` generates api_schema.d.ts from the orchestrator's
// schemas.json. The bundler drops type imports, so the build does not need that file.
import type { components } from './api_schema';

// A named schema of the OpenAPI document, such as Schema<'Book'>.
export type Schema<Name extends keyof components['schemas']> = components['schemas'][Name];

// `T` with every member named, so that a forgotten optional one does not compile. Its value may still be undefined.
export type Complete<T> = T & Record<keyof T, unknown>;
