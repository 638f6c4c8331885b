import assert from "node:assert/strict";
import { test } from "node:test";
import { Command } from "commander";
import { asMeant } from "../../cli/normalize-arguments.ts";

const program = new Command("protolab");
program.command("simulate").option("--set <key=value>").option("--json").option("--workers <count>");
program.command("sweep").option("--seed <number>").option("--json");

const meant = (line: string): string => asMeant(program, line.split(" ")).join(" ");

test("a setting may be written as an option if the command takes settings", () => {
  assert.equal(meant("simulate raft --seed 7 --nodes=5"), "simulate raft --set seed=7 --set nodes=5");
  assert.equal(meant("simulate --read-share 0.5 raft rate=9"), "simulate --set readShare=0.5 raft rate=9");
  assert.equal(meant("simulate raft --quorum 2 --json"), "simulate raft --set quorum=2 --json");
});

test("options and their values are left unchanged", () => {
  assert.equal(meant("simulate raft --workers 2 --set --seed=1"), "simulate raft --workers 2 --set --seed=1");
  assert.equal(meant("simulate raft --josn 1"), "simulate raft --josn 1");
  assert.equal(meant("simulate raft --help"), "simulate raft --help");
  assert.equal(meant("simulate raft -- --nodes 5"), "simulate raft -- --nodes 5");
  assert.throws(() => meant("simulate raft --seed"), { message: "simulate: --seed needs a value" });
  assert.throws(() => meant("simulate raft --seed --json"), { message: "simulate: --seed needs a value" });
});

test("an option may be written as a setting if the command takes no settings", () => {
  assert.equal(meant("sweep a.ts seed=7"), "sweep a.ts --seed 7");
  assert.equal(meant("sweep a=b.ts"), "sweep a=b.ts");
});
