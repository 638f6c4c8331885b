import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { PLAIN } from "./runs.fixture.ts";
import { scaledParameterWarnings, withWarnings } from "./scaled-parameters.ts";

/** Returns the unit in which a sweep appears to use its parameter, given the settings for each value. */
function unitOf(
  values: number[],
  settings: (x: number) => SystemSpec["settings"],
  stated = {},
): string | undefined {
  const plans = values.map((x) => ({
    point: { x },
    system: { ...PLAIN, settings: settings(x) },
    workload: NO_CLIENTS,
  }));
  return scaledParameterWarnings(plans, () => "time", stated)[0]?.message.match(/uses them as (\w+)/)?.[1];
}

test("two distinct nonzero values reveal a unit, also if the system stores half of each", () => {
  assert.deepEqual(
    unitOf([0, 3, 3, 7], (x) => ({ delay: x / 1000 })),
    "ms",
  );
  assert.deepEqual(
    unitOf([3, 7], (x) => ({ delay: 1800 * x, label: String(x) })),
    "h",
  );
  assert.deepEqual(
    unitOf([0, 3, 3], (x) => ({ delay: x / 1000 })),
    undefined,
  );
});

test("inexact factors, direct use, and stated units get no warning", () => {
  for (const factor of [0.000999999, 0.001000001])
    assert.deepEqual(
      unitOf([3, 7], (x) => ({ delay: factor * x })),
      undefined,
    );
  assert.deepEqual(
    unitOf([1, 7], (x) => ({ delay: (x * x) / 1000 })),
    undefined,
  );
  assert.deepEqual(
    unitOf([3, 7], (x) => ({ delay: x / 1000, timeout: x })),
    undefined,
  );
  assert.deepEqual(
    unitOf([3, 7], (x) => ({ delay: x / 1000 }), { x: "time" }),
    undefined,
  );
});

test("a study's warnings precede each row's own", () => {
  const [shared, own] = ["shared", "own"].map((message): Warning => ({ kind: "assumption", message }));
  assert.deepEqual(withWarnings([{ warnings: [own] }], [shared]), [{ warnings: [shared, own] }]);
});

test("parameters without usual units, and parts that only one point has, are skipped", () => {
  const plans = [3, 7].map((x) => ({
    point: { x },
    system: {
      ...PLAIN,
      settings: { delay: x / 1000 },
      disk: x === 3 ? { fsync: PLAIN.cpu.send, bandwidth: 1 } : null,
      ...(x === 3 && { prices: { machineHour: 1 } }),
    },
    workload: NO_CLIENTS,
  }));
  assert.deepEqual(
    scaledParameterWarnings(plans, () => "one"),
    [],
  );
  assert.deepEqual(scaledParameterWarnings(plans, () => "time").length, 1);
});
