/** Replaces `formula/mathjs.ts` in Explore's worker if it has no user's file, so that all its models are precompiled. */
import type * as mathjs from "../../formula/mathjs.ts";

export const loadMathjs: typeof mathjs.loadMathjs = () => {
  throw new Error("this page has only precompiled models");
};
