/** Marks single tests as slow. */
import { type TestContext, type TestOptions, test } from "node:test";

/** The end of a slow test's name, by which `npm test -- --slow` selects it. */
export const SLOW_MARK = " #slow";

export type TestBody = (t: TestContext) => void | Promise<void>;
export type TestArguments = [TestBody] | [TestOptions, TestBody];

/** Declares a test that a plain `npm test` leaves out. It runs in CI, and whenever its file is named. */
export function slow(name: string, ...rest: TestArguments): void {
  if (process.env["PROTOLAB_TIER"] !== "quick") test(name + SLOW_MARK, ...(rest as [TestBody]));
}

/** Declares a slow test that CI leaves out, because it takes over about 3 s of CPU time. */
export function costly(name: string, ...rest: TestArguments): void {
  if (process.env["PROTOLAB_TIER"] !== "ci") slow(name, ...rest);
}
