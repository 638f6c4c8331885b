/** The parts of `prepare.mjs` that are written in TypeScript. They must not import the generated sources. */
import { modulePath } from "../../../lib/files/package-paths.ts";
import { workerBundle } from "../../../lib/runs/code/worker-bundle.ts";

export { writeSources } from "../docs/write-sources.ts";
export { needsBuild } from "./needs-build.ts";

/** Builds the bundle that the threads of a study run. */
export const bundleWorker = (): unknown => workerBundle(modulePath("lib/study/backends/worker"));
