import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolOf } from "../systems.ts";
import { commonLoad, sweptLoad } from "./common-load.ts";

const contender = (name: string, stated = {}) => ({ protocol: protocolOf(name), stated });
const RAFT = contender("raft");

test("a leader's clients are near every node only beside a rival that has them there", () => {
  assert.deepEqual(commonLoad([RAFT, contender("epaxos")]), { keys: "1000000", clients: "near every node" });
  assert.deepEqual(commonLoad([RAFT, contender("multi-paxos")]), {});
});

test("a swept setting that spreads one system's clients spreads its rival's too", () => {
  const rivals = [RAFT, contender("zab", { readShare: "0" })];
  assert.deepEqual(sweptLoad(RAFT, rivals, ["rtt"]), {});
  assert.deepEqual(sweptLoad(RAFT, rivals, ["readShare"]), { clients: "near every node" });
});

test("transactional stores have a million keys", () => {
  for (const name of ["calvin", "percolator", "spanner", "transaction-store"])
    assert.equal(commonLoad([RAFT, contender(name)]).keys, "1000000", name);
});
