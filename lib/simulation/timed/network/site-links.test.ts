import assert from "node:assert/strict";
import { test } from "node:test";
import type { NetworkSpec, SiteLinksSpec } from "../../../core/spec/system.ts";
import { type Route, SiteLink, SiteLinks } from "./site-links.ts";

test("a message uses the idle time before a later booking, and continues after it", () => {
  const link = new SiteLink("link", 1);
  assert.deepEqual([link.book(4, 2), link.book(8, 1), link.book(1, 1)], [6, 9, 2]);
  assert.deepEqual(
    [0, 1.5, 5, 9].map((time) => link.bookedAfter(time)),
    [4, 3.5, 2, 0],
  );
  assert.equal(link.book(3, 2), 7);
  link.pass(1);
  assert.deepEqual([link.book(0, 3), link.busy], [10, 9]);
});

/** Nodes 0 and 1 are at site a, and node 2 is at site b. Only the way from a to b has a limit, of 2 B/s. */
function linksWith(sharing: string): SiteLinks {
  const network = { sites: ["a", "b"], placement: [0, 0, 1] } as unknown as NetworkSpec;
  const spec = {
    sharing,
    bandwidth: [
      [null, 16],
      [null, null],
    ],
  } as unknown as SiteLinksSpec;
  return new SiteLinks(network, spec, Int32Array.of(0, 0, 1));
}

const routeFrom = (links: SiteLinks, node: number): Route =>
  links.routeOf(node, 2, 0) ?? assert.fail("no route");

test("the nodes of a site share its link, and its backlog is divided like their traffic", () => {
  const links = linksWith("shared");
  assert.deepEqual([links.secondsPerByte(0, 2), links.routeOf(2, 0, 0), links.groupOf(1)], [0.5, null, 0]);
  assert.deepEqual([links.book(routeFrom(links, 0), 0, 3), links.book(routeFrom(links, 1), 0, 1)], [3, 4]);
  assert.deepEqual(
    [[...links.free], [...links.queuedBytes(2)]],
    [
      [3, 4, 0],
      [3, 1, 0],
    ],
  );
  assert.equal(routeFrom(links, 0).link.label, "link from a to b");
});

test("a connection with a link of its own waits only for its earlier messages", () => {
  const links = linksWith("connection");
  const ends = [
    links.book(routeFrom(links, 0), 5, 3),
    links.book(routeFrom(links, 1), 0, 1),
    links.book(routeFrom(links, 0), 0, 1),
  ];
  assert.deepEqual([ends, links.groupOf(1)], [[8, 1, 9], 1]);
  assert.equal(routeFrom(links, 1).link.label, "link from node 1 in a to node 2 in b");
});
