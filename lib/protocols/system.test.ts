import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { ms } from "../core/units.ts";
import { raft } from "./builders.ts";

test("hardware that was not created by its builder is rejected, with an example of the builder", () => {
  const network = networks.lan({ nodes: 3, rtt: ms(1) });
  const refused = (given: object, message: string): void =>
    assert.throws(() => raft({ network, ...given } as never), { name: "DomainError", message });
  const made = (machine: string, builder: string, got: string): string =>
    `raft: ${machine} must be created with its builder, such as ${builder}, got ${got}`;
  refused({ cpu: { receive: "1 us" } }, made("cpu", 'cpu({ receive: "10 us" })', '{"receive":"1 us"}'));
  refused({ disk: 0.001 }, made("disk", 'disk.fsync("1 ms")', "0.001"));
  for (const [given, got] of [
    [{ nodes: 3 }, '{"nodes":3}'],
    [null, "null"],
  ])
    refused({ network: given }, made("network", 'network.lan({ nodes: 3, rtt: "1 ms" })', String(got)));
  assert.equal(raft({ network, disk: null }).disk, null);
});
