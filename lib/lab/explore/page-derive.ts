/** Replaces `study/derive-study.ts` and `study/place-study.ts` in Explore, which never derives a model. */
import { UsageError } from "../../core/errors.ts";
import type * as deriving from "../../study/derive-study.ts";
import type * as placing from "../../study/place-study.ts";

const unavailable = async (): Promise<never> => {
  throw new UsageError("derive: not available in Explore; run it in a notebook");
};

export const deriveFrom: typeof deriving.deriveFrom = unavailable;
export const perRequestFrom: typeof deriving.perRequestFrom = unavailable;
export const findPlacements: typeof placing.findPlacements = unavailable;
