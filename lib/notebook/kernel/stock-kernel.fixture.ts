/** Starts tslab's own kernel, without any of Protolab's patches. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { MimeBundle } from "../mime.ts";
import { KernelClient } from "./client.ts";

/** A display, which has `data`, or printed text. */
export interface CellOutput {
  readonly data?: MimeBundle;
  readonly name?: string;
  readonly text?: string;
}

/**
 * Returns a function that runs a cell, asserts that it has no error output, and returns its outputs.
 *
 * @param folder a project from which `tslab` can be imported
 */
export async function stockKernel(
  t: TestContext,
  folder: string,
): Promise<(code: string) => Promise<CellOutput[]>> {
  const launcher = join(folder, "stock-tslab.cjs");
  writeFileSync(
    launcher,
    'process.argv.splice(2, 0, "kernel", "--config-path"); require("tslab/bin/tslab");',
  );
  const kernel = await KernelClient.start({ folder, launcher });
  t.after(() => kernel.kill());
  return async (code) => {
    const outputs: CellOutput[] = [];
    kernel.onMessage = ({ content }) =>
      void (("data" in content || "text" in content) && outputs.push(content));
    const { status } = await kernel.execute(code);
    assert.deepEqual([status, outputs.filter(({ name }) => name === "stderr")], ["ok", []], code);
    return outputs;
  };
}
