import assert from "node:assert/strict";
import { test } from "node:test";
import { textOf } from "../algebra/terms.ts";
import { rivals, scripted } from "../behaviors.fixture.ts";
import { clientsAt, finderFor, MACHINES, structureFor, subjectFor } from "../structures.fixture.ts";
import { slowPath, timedClientPath } from "./measured-paths.ts";

test("a remote client's path is measured from eight requests after two, and a local one has none", async () => {
  let requests = 0;
  const system = scripted((i) => {
    requests = i;
    return { trips: 1 };
  });
  const pathFor = (site: string) =>
    timedClientPath(structureFor({ finder: finderFor(5, 3) }, subjectFor(system, clientsAt(site))), 0);
  assert.deepEqual(await pathFor("leader"), {});
  assert.deepEqual([textOf((await pathFor("lan"))["delay"]), requests], ["2", 10]);
});

test("the slow path is that of the slower of two conflicting writes, at four sizes from 5 to 17", async () => {
  const delaysFor = async (penalty: number, ...sizes: number[]) => {
    const subject = subjectFor(rivals({ ...MACHINES, penalty }), clientsAt(1));
    const found = await slowPath(structureFor({ near: finderFor(...sizes).shapes }, subject));
    return found && textOf(found["delay"]);
  };
  assert.deepEqual(
    [await delaysFor(2, 5, 6, 7, 17), await delaysFor(0, 5, 6, 7, 17), await delaysFor(2, 4, 5, 6, 17, 18)],
    ["6", null, null],
  );
});
