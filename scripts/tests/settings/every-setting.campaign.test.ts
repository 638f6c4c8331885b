/** Varies every setting of every protocol and product. `every-setting.slow.test.ts` runs a quick subset. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  compared,
  falseWarnings,
  missingEffect,
  SHARED_VALUES,
  SYSTEMS,
  silentlyIdle,
} from "./checks.fixture.ts";
import { settingsOf } from "./scenarios.fixture.ts";

const RANDOM_SCENARIOS = 30;

for (const name of SYSTEMS) {
  const settings = settingsOf(name);
  test(`${name}: every setting has an effect or a warning`, () => {
    assert.deepEqual(
      settings.flatMap((one) => [...missingEffect(name, one), ...silentlyIdle(name, one)]),
      [],
    );
  });
  test(`${name}: a setting that is reported as having no effect leaves the run unchanged`, () => {
    assert.deepEqual(falseWarnings(name, [...settings, ...Object.keys(SHARED_VALUES)], RANDOM_SCENARIOS), []);
  });
}

test("the random scenarios checked more than 1,000 warnings", (t) => {
  t.diagnostic(`${compared.count} warnings`);
  assert.ok(compared.count > 1000, `${compared.count} warnings`);
});
