// The types of the HTTP API. `npm run schema` generates api_schema.d.ts from the orchestrator's
// schemas.json. The bundler drops type imports, so the build does not need that file.
import type { components } from './api_schema';

// A named schema of the OpenAPI document, such as Schema<'Book'>.
export type Schema<Name extends keyof components['schemas']> = components['schemas'][Name];
