/** Checks backward compatibility: programs and scripts written for the last release must keep working. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareDeclarations } from "./compatibility.ts";
import { compareWithRecord, lostCommands, lostNames } from "./record.ts";

const root = process.cwd().replaceAll("\\", "/");

test("no public name, command, setting, or JSON field is removed or narrowed, and additions are recorded", async () => {
  const { broken, grown } = await compareWithRecord(root);
  assert.ok(broken.length === 0, `breaking changes:\n${broken.join("\n")}`);
  assert.ok(grown.length === 0, `missing from the record (run npm run record):\n${grown.join("\n")}`);
});

/** Returns the names that break when the declarations `before` are replaced with `after`. */
function brokenBy(before: string, after: string): string[] {
  const door = (text: string) => new Map([["index.ts", text]]);
  return compareDeclarations(root, door(before), door(after)).breaks.map(({ name }) => name);
}

test("the type checker distinguishes compatible additions from breaking changes", () => {
  const before = `
export interface Options { readonly seed: number; readonly level?: number }
export interface Answer { readonly mean: number; readonly state: "steady" | "unstable" }
export type Fault = { readonly fault: "crash"; readonly node: number } | { readonly fault: "pause" };
export declare const words: readonly ["one", "two"];
declare const TABLE: { readonly reads: 1 };
export type Feature = keyof typeof TABLE;
export declare const features: readonly Feature[];
export declare function run(options: Options): Answer;
export declare function name(text: string): string;
export declare function plan(fault: Fault): Fault;
export declare const network: { readonly lan: (nodes: number) => number; readonly star: () => number };
export interface Context<T> { send(to: T): void }
export declare function protocol(handler: (context: Context<number>) => void): void;
export interface Protocol<T> { readonly name: string; request(context: Context<T>): void; outcome(nodes: T): void }
export declare function known(): Protocol<number>;
export declare function simulate(protocol: Protocol<number>): void;
export declare class Sample<T> { private readonly parts; constructor(level: number); add(value: T): void; last(): T }
`;
  const grown = `
export interface Options { readonly seed: number; readonly level?: number; readonly signal?: object }
export interface Answer { readonly mean: number; readonly low: number; readonly state: "steady" | "unstable" | "limit" }
export interface Meteor { readonly fault: "meteor" }
export type Fault = { readonly fault: "crash"; readonly node: number } | Meteor | { readonly fault: "pause" } | { readonly fault: "loss" };
export declare const words: readonly ["zero", "one", "two"];
declare const TABLE: { readonly reads: 1; readonly writes: 2 };
export type Feature = keyof typeof TABLE;
export declare const features: readonly Feature[];
export declare function run(options: Options, more?: number): Answer;
export declare function name(text: string | number): string;
export declare function plan(fault: Fault): Fault;
export declare const network: { readonly lan: (nodes: number) => number; readonly star: () => number; readonly ring: () => 1 };
export interface Context<T> { send(to: T): void; clock(): T }
export declare function protocol(handler: (context: Context<number>) => void): void;
export interface Protocol<T> { readonly name: string; request(context: Context<T>): void; outcome(nodes: T, living: T): void }
export declare function known(): Protocol<number>;
export declare function simulate(protocol: Protocol<number>): void;
export declare class Sample<T> { private readonly other; #hidden; constructor(level?: number); add(value: T, times?: number): void; last(): T; first(): T }
`;
  assert.deepEqual(brokenBy(before, before), []);
  assert.deepEqual(brokenBy(before, grown), []);
  const everything = ["Sample", "name", "network.lan", "network.star", "plan", "run", "simulate", "words"];
  const narrowed = grown
    .replace("readonly signal?", "readonly signal") // An option becomes required.
    .replace("text: string | number", "text: 'a'")
    .replace("nodes: number) =>", "nodes: number, rtt: number) =>")
    .replace("readonly star: () => number; ", "")
    .replace('| { readonly fault: "pause" } ', "")
    .replace("times?: number", "times: number")
    .replace("Protocol<T> {", "Protocol<T> { readonly source: string;") // User protocols lack this field.
    .replace("declare const words", "declare const wordList");
  assert.deepEqual(brokenBy(before, narrowed), everything);
  assert.deepEqual(brokenBy(before, grown.replace("readonly mean: number; ", "")), ["run"]);
});

test("removed names are reported, and commands may only require less or provide more", () => {
  const library = [
    "Study.run(options: RunOptions): void",
    "StudyResult.[inspect.custom](): string",
    "type Verdict = 1",
  ];
  assert.deepEqual(lostNames(library, ["Study.run(): 1", "type Verdict = 2"]), [
    "StudyResult.[inspect.custom]: is gone",
  ]);
  const known = [
    "json sweep .rows: sometimes, list",
    "protolab sweep",
    "protolab sweep --seed: with a value",
    "protolab sweep --walks: with a value, default 5",
    "protolab sweep argument 1: required, one",
  ];
  const grown = [
    "json sweep .rows: always, list",
    "protolab new",
    "protolab new argument 1: required, one",
    "protolab sweep",
    "protolab sweep --seed: with a value",
    "protolab sweep --walks: with a value, default 5",
    "protolab sweep argument 1: optional, any number",
  ];
  assert.deepEqual(lostCommands(known, grown), []);
  assert.deepEqual(lostCommands(grown, known), [
    "json sweep .rows: was always, list; is sometimes, list",
    "protolab new: is gone",
    "protolab new argument 1: is gone",
    "protolab sweep argument 1: was optional, any number; is required, one",
  ]);
  const changed = known.map((line) => line.replace("default 5", "default 6").replace("--seed", "--start"));
  assert.deepEqual(lostCommands(known, [...changed, "protolab sweep argument 2: required, one"]), [
    "protolab sweep --seed: is gone",
    "protolab sweep --walks: was with a value, default 5; is with a value, default 6",
    "protolab sweep argument 2: is new and required",
  ]);
});
