/** Tests, for every protocol and product, that a testbed's file and a command describe the same system. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Settings } from "../../../lib/core/settings/setting-texts.ts";
import { canonicalJson } from "../../../lib/core/spec/system.ts";
import { sampleFiles } from "../../../lib/input/sample-files.fixture.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";

const write = sampleFiles();

/** Returns the system and the workload as text, or null if the settings are refused. */
function built(name: string, settings: Settings): string | null {
  try {
    const { system, workload } = readSystem("x", name, settings);
    return canonicalJson([system, workload]);
  } catch {
    return null;
  }
}

test("a setting means the same in a testbed's file and in a command", () => {
  const settings = { testbed: "zones", nodes: "5", fsync: "2 ms", cpuSend: "7 us", cores: "2" };
  const testbed = write(JSON.stringify(settings), "ours.json");
  const names = [...protocolIndex.keys(), ...productIndex.keys()];
  for (const name of names) assert.equal(built(name, { testbed }), built(name, settings), name);
  // A testbed cannot place the roles of a few systems.
  assert.ok(names.filter((name) => built(name, settings) === null).length <= 10);
});
