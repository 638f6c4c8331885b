/** Varies a sample of the settings, and all settings of a few systems. `every-setting.campaign.test.ts` covers the rest. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled, sized } from "../../../lib/cases.fixture.ts";
import { idleSettings } from "../../../lib/protocols/idle-settings.ts";
import { compared, falseWarnings, missingEffect, SYSTEMS, silentlyIdle } from "./checks.fixture.ts";
import { HINTS, THRESHOLDS } from "./hints.fixture.ts";
import { plain, settingsOf } from "./scenarios.fixture.ts";
import { inputOf, trialOf, withSettings } from "./trial.fixture.ts";

test("a sample of the settings has an effect, and a warning where it has none", () => {
  const all = SYSTEMS.flatMap((name) => settingsOf(name).map((setting) => [name, setting] as const));
  const problems = sampled(all, 12).flatMap(([name, setting]) => [
    ...missingEffect(name, setting),
    ...silentlyIdle(name, setting),
    ...falseWarnings(name, [setting], sized(1, 2)),
  ]);
  assert.deepEqual(problems, []);
});

test("all settings of a small protocol and a product pass the three checks", () => {
  const before = compared.count;
  for (const name of ["abd", "postgres"]) {
    const settings = settingsOf(name);
    const problems = settings.flatMap((one) => [...missingEffect(name, one), ...silentlyIdle(name, one)]);
    assert.deepEqual([...problems, ...falseWarnings(name, settings, 4)], []);
  }
  assert.ok(compared.count > before);
});

test("the defaults of every protocol and product give no warning, with any number of nodes", () => {
  for (const name of SYSTEMS)
    for (const set of [{}, { nodes: "1" }, { nodes: "9" }] as Record<string, string>[]) {
      const input = inputOf({ name, set, faults: [], seconds: 1 });
      if (set.nodes === undefined) assert.ok(input, name);
      if (input !== null) assert.deepEqual(idleSettings(input.system, input.workload, false), [], name);
    }
});

test("hints and thresholds name only settings that exist", () => {
  const named = [
    ...Object.entries(HINTS).map(([name, hints = {}]) => [name, Object.keys(hints)] as const),
    ...Object.values(THRESHOLDS).flatMap((systems) =>
      Object.entries(systems).map(([name, list = ""]) => [name, list.split(" ")] as const),
    ),
  ];
  for (const [name, settings] of named)
    assert.deepEqual(
      settings.filter((setting) => !settingsOf(name).includes(setting)),
      [],
      name,
    );
});

test("a product's warnings use its own names on the command line", () => {
  const messages = (name: string, set: Record<string, string>): string[] | undefined =>
    trialOf(withSettings(plain(name), set))?.idle.map(({ message }) => message);
  assert.deepEqual(messages("haproxy", { fall: "5" }), [
    "haproxy: fall (simulated as checkFall) has no effect unless a fault is injected",
  ]);
  assert.deepEqual(messages("haproxy", { fall: "3", inter: "2000" }), []);
  assert.deepEqual(messages("haproxy", { balance: "leastconn", policy: "random" }), [
    "haproxy: balance has no effect, because policy overrides it",
  ]);
  assert.deepEqual(messages("haproxy", { check: "off", fall: "5" }), [
    "haproxy: fall has no effect unless servers have health checks (check=on, and inter > 0)",
  ]);
});
