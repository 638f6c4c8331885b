import assert from "node:assert/strict";
import { mkdirSync, readdirSync, renameSync, utimesSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../scripts/tests/laws/laws.fixture.ts";
import { createStaging, STAGING_PREFIX } from "./staging.ts";

test("a new staging folder removes those of dead processes and old ones, and no others", (t) => {
  const folder = scratchFolder(t);
  const running = basename(createStaging(folder));
  const killed = createStaging(folder);
  // Linux has no process IDs above 2^22.
  renameSync(killed, join(folder, basename(killed).replace(`-${process.pid}-`, "-99999999-")));
  const recent = `${STAGING_PREFIX}elsewhere-1-a`;
  for (const name of [recent, `${STAGING_PREFIX}old`, "mine"]) mkdirSync(join(folder, name));
  for (const name of [`${STAGING_PREFIX}old`, "mine"]) utimesSync(join(folder, name), 1000, 1000);
  const added = basename(createStaging(folder));
  assert.deepEqual(new Set(readdirSync(folder)), new Set([running, recent, added, "mine"]));
});
