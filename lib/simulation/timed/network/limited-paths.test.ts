import assert from "node:assert/strict";
import { test } from "node:test";
import type { NetworkSpec, SiteLinksSpec } from "../../../core/spec/system.ts";
import { BandwidthChanges } from "./bandwidth-changes.ts";
import type { Connection, Connections } from "./connections.ts";
import { FairJointLimits } from "./joint-limits.ts";
import { LimitedPaths } from "./limited-paths.ts";
import { SiteLinks } from "./site-links.ts";

/** Nodes 0 and 1 send 8 B/s. Their site, which also has the clients at endpoint 3, reaches node 2 at 2 B/s. */
function pathsWith(isFair: boolean): {
  paths: LimitedPaths;
  send(from: number, to: number, inTurn: number, connection?: Connection): number;
} {
  const network = { sites: ["a", "b"], placement: [0, 0, 1] } as unknown as NetworkSpec;
  const spec = {
    sharing: "shared",
    bandwidth: [
      [null, 16],
      [null, null],
    ],
  } as unknown as SiteLinksSpec;
  const connections = { unsplit: 4, awaitEnd: () => {}, share: () => 1 } as unknown as Connections;
  const links = {
    nodes: 3,
    connections,
    siteLinks: new SiteLinks(network, spec, Int32Array.of(0, 0, 1, 0)),
    egressBusy: Float64Array.of(4, 1, 0),
    secondsPerByte: (): number => 1 / 8,
    changesOf: (): BandwidthChanges => new BandwidthChanges(),
  };
  const paths = new LimitedPaths(links, isFair);
  if (paths.joint instanceof FairJointLimits) paths.joint.alarm = () => {};
  return {
    paths,
    send: (from, to, inTurn, connection) =>
      paths.send(connection ?? null, from, to, 8, 8, 0, inTurn, 1, 1, 0),
  };
}

const connection = (heldUntil = 0): Connection =>
  ({ window: null, heldUntil, earliestEnd: 0, pending: 0 }) as unknown as Connection;

test("a node's link joins with its first message that has a second limit", () => {
  const { paths, send } = pathsWith(false);
  assert.deepEqual([send(0, 1, 1), paths.transmission, paths.joint.covers(0)], [1, 1, false]);
  assert.deepEqual([send(0, 1, 1, connection()), send(0, 1, 1, connection(7))], [1, 7]);
  assert.deepEqual([send(0, 2, 4), paths.transmission, paths.joint.covers(0)], [7, 4, true]);
  assert.deepEqual(paths.joint.useAt(0, 7), { busy: 4, queued: 0 });
  assert.equal(send(0, 1, 5, connection(9)), 9);
});

test("all senders of a site take turns on its link, and clients have no link of their own", () => {
  const { paths, send } = pathsWith(false);
  assert.deepEqual([send(0, 2, 1), send(1, 2, 1), send(3, 2, 1), paths.joint.covers(3)], [4, 8, 12, false]);
});

test("on fair links, a message is expected as if it had them to itself, after its connection's previous one", () => {
  const { paths, send } = pathsWith(true);
  const first = connection();
  assert.deepEqual([send(0, 2, 1, first), send(1, 2, 1, connection()), paths.backlogEnd], [4, 4, 8]);
  assert.deepEqual([send(0, 2, 2, first), paths.backlogEnd, send(3, 2, 1)], [8, 12, 16]);
});
