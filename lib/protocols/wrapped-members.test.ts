import assert from "node:assert/strict";
import { test } from "node:test";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { protocolIndex, protocolNamed } from "./index.ts";
import { inGroups, withParts } from "./parts/own-parts.ts";
import type { Holder, Parts } from "./parts/with-parts.ts";
import { variantOf } from "./variants/extend-protocol.ts";
import { treated } from "./wrapped-members.ts";

const groups = inGroups("raft", { members: [[0, 1, 2]] });

function holderOf(members: object, parts: Parts<object> = groups): AnyProtocol {
  const definition = {
    name: "holder",
    boot: (_context: unknown, _disk: unknown, held: Holder["parts"]): Holder => ({ parts: held }),
    request(): void {},
    messages: {},
    ...members,
  };
  return withParts(definition, parts) as unknown as AnyProtocol;
}

test("a protocol with parts keeps its own sets of timers, and executes if a part does", () => {
  assert.equal(holderOf({ timerSets: () => 4 }).timerSets?.({}), 4);
  assert.equal(holderOf({}).timerSets?.({}), 1);
  assert.equal(holderOf({ executes: false }).executes, true);
});

test("a protocol whose clients run handlers cannot be a part", () => {
  const protocols = [{ ...protocolNamed("raft"), clientMessages: ["reply"] }];
  assert.throws(() => holderOf({}, { ...groups, protocols }), /holder: raft cannot be a part/);
});

test("a variant keeps each forwarded member of every base, and no prediction once it behaves differently", () => {
  const predictions = ["demands", "outage", "callsPerRequest", "nodeClass"] as const;
  for (const [name, base] of protocolIndex) {
    const renamed = variantOf(name, { name: "renamed" }) as unknown as AnyProtocol;
    const changed = variantOf(name, { name: "changed", request() {} }) as unknown as AnyProtocol;
    for (const member of treated("variant", "forwarded").filter((one) => base[one] !== undefined))
      assert.equal(changed[member], base[member], `${name}.${member}`);
    for (const member of predictions)
      assert.deepEqual([renamed[member], changed[member]], [base[member], undefined], `${name}.${member}`);
  }
});
