/** Loads the bundled JavaScript that workers use to run a fuzzing batch. */

import { modulePath } from "../files/package-paths.ts";
import { bundledCode } from "../runs/code/worker-bundle.ts";
import { campaignParts } from "./campaign-part.ts";

/**
 * Loads the worker bundle of `campaign-part.ts` into this thread.
 *
 * @throws DataError if the bundle cannot be built
 */
export const partCode = (): typeof import("./campaign-part.ts") =>
  bundledCode(campaignParts.where, modulePath(campaignParts.module));
