/**
 * Turns a user-defined protocol into one string, from which any thread or machine can rebuild it.
 *
 * The string has the source of each function and the current value of each variable that the functions use.
 * A worker therefore sees what the script computed, and a task's key changes whenever one of these does.
 */
import { pathToFileURL } from "node:url";
import { Ambient } from "../../core/ambient.ts";
import { DomainError } from "../../core/errors.ts";
import { type FunctionCode, pairDelayOf } from "../../core/spec/pair-delays.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { ownCode } from "../../core/stored-code.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { listed } from "../../core/words.ts";
import { codePath } from "../../files/package-paths.ts";
import type { CodePlaces } from "../../protocols/handler-error.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { type OwnProtocol, ownProtocol } from "../../protocols/registry.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { enableSourceMaps } from "../builtin.ts";
import { Inspector } from "./closures.ts";
import { type Captured, type CopiedFunction, Copier, DEFINITION } from "./copy-values.ts";
import { PARENT } from "./function-source.ts";
import { type CopiedProtocol, loadProtocol, VALUES } from "./load-protocol.ts";
import { libraryVersion } from "./public-values.ts";
import { type Placed, placeIn, sourceMapComments } from "./source-places.ts";

/** The code of a user-defined protocol. */
export interface ProtocolCode extends CodePlaces {
  readonly text: string;
  /** The functions that it uses whose results do not follow from the seed, such as `Math.random`. */
  readonly unseeded: readonly string[];
  /** The assigned variables that several functions are taken to share, although that cannot be observed. */
  readonly merged: readonly string[];
}

/** The reason why a protocol cannot be copied. Such a protocol can run only in the thread that defined it. */
export interface NoCode {
  readonly reason: string;
}

/** Copies a protocol with the values that its variables have now. */
export function protocolCode({ definition }: OwnProtocol): ProtocolCode | NoCode {
  if (definition === undefined) return { reason: "it does not come from defineProtocol" };
  let inspector: Inspector | undefined;
  try {
    inspector = new Inspector();
    const code = codeOf(new Copier(inspector, definition), definition.always ?? {});
    enableSourceMaps();
    loadProtocol(code.text);
    return code;
  } catch (error) {
    return { reason: (error as Error).message };
  } finally {
    inspector?.close();
  }
}

/** Copies a function with the values that its variables have now, as the JSON of a `FunctionCode`. */
export function functionCode(where: string, given: object): string {
  const inspector = new Inspector();
  try {
    const { entries, functions, unseeded } = new Copier(inspector, given, false);
    if (unseeded.size > 0)
      throw new Error(`it uses ${listed([...unseeded])}, which does not follow from the seed`);
    const programs = [programOf(functions, 0).text];
    const copy: FunctionCode = { entries, programs };
    const code = ownCode(JSON.stringify(copy));
    pairDelayOf({ kind: "function", code });
    return code;
  } catch (error) {
    throw new DomainError(`${where} cannot be stored with the system: ${(error as Error).message}`);
  } finally {
    inspector.close();
  }
}

/** Whether a function is Protolab's own, such as a handler that `withParts` made. */
const isOfLibrary = ({ script: { url } }: CopiedFunction): boolean =>
  /[\\/]program[-\w]*\.cjs$/.test(url) ||
  (/[\\/][\w-]+\.[jt]s$/.test(url) &&
    [codePath("lib/"), pathToFileURL(codePath("lib/")).href].some((folder) => url.startsWith(folder)));

/** Names the variables that a function assigns, including those of other cells. */
const assignedBy = ({ variables, source, via }: CopiedFunction): string[] => [
  ...variables.flatMap(({ name, isAssigned, isTopLevel }) =>
    !isAssigned ? [] : isTopLevel || via === DEFINITION ? name : `${name} in ${via}`,
  ),
  ...source.uses.flatMap(({ path, isAssigned }) =>
    isAssigned && path[0] === "exports" && path.length === 2 ? path[1] : [],
  ),
];

function codeOf(
  { entries, variables, functions, unseeded, namesApi }: Copier,
  invariants: Readonly<Record<string, unknown>>,
): ProtocolCode {
  // Protolab's functions form a separate program, so that stack traces do not attribute them to the user.
  const [own, library] = [false, true].map((wanted, program) =>
    programOf(
      functions.filter((copied) => isOfLibrary(copied) === wanted),
      program,
    ),
  );
  const copy: CopiedProtocol = {
    entries,
    library: library.text,
    ...(namesApi && { api: { version: libraryVersion() } }),
    assigned: [...new Set(functions.flatMap(assignedBy))],
    variables,
  };
  const values = JSON.stringify(copy).replace(
    /[\u2028\u2029]/g,
    (end) => `\\u${end.charCodeAt(0).toString(16)}`,
  );
  return {
    text: own.text + VALUES + values + sourceMapComments(own.placed),
    unseeded: [...unseeded],
    merged: mergedVariables(functions),
    place(line, column) {
      const placed = own.placed.filter((each) => each.line < line).at(-1);
      return placed === undefined ? "its code" : placeIn(placed, line - 1 - placed.line, column - 1);
    },
    placeOfInvariant(name) {
      const copied = functions.find(({ original }) => original === invariants[name]);
      return copied === undefined || isOfLibrary(copied) ? undefined : placeIn(copied, 0, 0);
    },
  };
}

/** Writes the body of a function that returns a `Maker` for each distinct source, and sets the recipes. */
function programOf(
  functions: readonly CopiedFunction[],
  program: number,
): { readonly text: string; readonly placed: readonly Placed[] } {
  const shared = sharedVariables(functions);
  const declare = (variables: readonly Captured[]): string =>
    variables.map(({ name }) => `let ${name};`).join("");
  const makers = new Map<string, number>();
  const placed = [] as Placed[];
  let line = 2;
  for (const copied of functions) {
    const { source, variables } = copied;
    const own = variables.filter(({ name, key }) => shared.get(name)?.key !== key);
    const [open, close] = source.kind === "method" ? ["{", "}"] : ["", ""];
    const capture = `(${PARENT}) => { [${variables.map(({ name }) => name)}] = ${PARENT}; }`;
    const maker = `(${PARENT}) => { ${declare(own)} return [${open}\n${source.text}\n${close}, ${capture}]; },`;
    if (!makers.has(maker)) {
      makers.set(maker, makers.size);
      placed.push({ ...copied, line });
      line += maker.split("\n").length;
    }
    copied.entry.recipe = ["function", program, makers.get(maker) as number, copied.parent];
  }
  const head = `"use strict"; ${declare([...shared.values()])} return [`;
  return { text: [head, ...makers.keys(), "];"].join("\n"), placed };
}

/**
 * Whether functions took a variable from one call of the function around them. They must differ in their source, and see
 * the same values. They must also be parts of one value, or one of them must be a variable of that call itself.
 */
function shareScope(users: readonly (Captured & Pick<CopiedFunction, "source" | "via">)[]): boolean {
  const [{ scope, via }] = users;
  return (
    new Set(users.map(({ source }) => source)).size === users.length &&
    users.every((user) => Object.keys(scope).every((name) => Object.is(user.scope[name], scope[name]))) &&
    (users.every((user) => user.via === via) || users.some((user) => Object.hasOwn(scope, user.via)))
  );
}

/**
 * Returns the variables that some function assigns, by name. All functions that use one must share it.
 *
 * @throws if two of them may be different variables, because V8 does not reveal the identity of a scope
 */
function sharedVariables(functions: readonly CopiedFunction[]): Map<string, Captured> {
  const shared = new Map<string, Captured>();
  const all = functions.flatMap(({ source, via, variables }) =>
    variables.map((variable) => ({ source, via, ...variable })),
  );
  for (const variable of all.filter(({ isAssigned }) => isAssigned)) {
    const { name, key, value, isTopLevel } = variable;
    const users = all.filter((other) => other.key === key);
    const isOne = isTopLevel || shareScope(users);
    if (
      !isOne ||
      users.some((other) => !Object.is(other.value, value)) ||
      (shared.get(name)?.key ?? key) !== key
    )
      throw new Error(`its functions may assign several variables named ${name}`);
    shared.set(name, variable);
  }
  // A cell has its own variables as locals, and those of other cells as members of `exports`.
  for (const { source } of functions)
    for (const {
      path: [owner, name, inner],
      isAssigned,
    } of source.uses) {
      const users =
        isAssigned && owner === "exports" && inner === undefined
          ? all.filter((other) => other.name === name)
          : [];
      if (users.length > 0 && !users.some((user) => user.source === source))
        throw new Error(`its functions assign ${name}, which another cell declares`);
    }
  return shared;
}

/** Names the variables of a factory that several of its functions use, where only a list or an object joins those. */
function mergedVariables(functions: readonly CopiedFunction[]): string[] {
  return [...sharedVariables(functions.filter((one) => !isOfLibrary(one))).values()].flatMap(
    ({ name, key, isTopLevel, scope }) => {
      const users = functions.filter(({ variables }) => variables.some((one) => one.key === key));
      const isKnown = isTopLevel || users.some(({ via }) => via === DEFINITION || Object.hasOwn(scope, via));
      return users.length < 2 || isKnown ? [] : `${name} in ${users[0].via}`;
    },
  );
}

/** A protocol with the values that its variables had at one time. */
export interface KeptProtocol extends OwnProtocol {
  readonly code?: ProtocolCode | NoCode;
}

/** The copies that the running study has made. */
const ofStudy = new Ambient<Map<OwnProtocol, KeptProtocol>>();

/** Runs a study in which each protocol is copied only once. Those that are named are copied right away. */
export const copyingOnce = <Result>(names: readonly string[], run: () => Result): Result =>
  ofStudy.during(new Map(), () => {
    for (const name of names) currentCode(name);
    return run();
  });

/** Returns a protocol with its code. It is copied now, unless it is among the `copies` or is one itself. */
export function keptProtocol(own: KeptProtocol, copies = ofStudy.value): KeptProtocol {
  const kept = own.code ? own : (copies?.get(own) ?? { ...own, code: protocolCode(own) });
  copies?.set(own, kept);
  return kept;
}

/** The user-defined protocols of a job. */
export interface ProtocolCodes {
  readonly codes: ReadonlyMap<string, ProtocolCode>;
  /** False if one of them must run on this thread. */
  readonly portable: boolean;
  /** The job's journal, or null if it could not tell whether a protocol has changed or its runs cannot be repeated. */
  readonly journal: string | null;
}

/** By protocol: the unseeded functions that its latest job found. */
const unseededUses = new Map<string, readonly string[]>();

/** Warns that the runs of a protocol's latest job do not follow from the seed. */
export function unseededWarnings(name: string): Warning[] {
  const uses = unseededUses.get(name) ?? [];
  if (uses.length === 0) return [];
  const finding = `${name} uses ${listed(uses)}, so the same seed may give different results`;
  const { random, time } = profileOf(ownProtocol(name)?.protocol).words;
  const message = `${finding}; use ${random} for random numbers and ${time} for the time`;
  return [warningOf("unseeded", message, { finding })];
}

/** Copies the user-defined protocols among `names`, and prints a note for each one that cannot be copied or seeded. */
export function protocolCodes(
  where: string,
  names: Iterable<string>,
  job: { readonly journal?: string | null; readonly warn?: ((line: string) => void) | undefined } = {},
): ProtocolCodes {
  const { journal = null, warn = (line: string) => console.error(line) } = job;
  const codes = new Map<string, ProtocolCode>();
  let portable = true;
  for (const name of new Set(names)) {
    const own = ownProtocol(name);
    if (protocolIndex.has(name) || own === undefined) continue;
    const code = keptProtocol(own).code as ProtocolCode | NoCode;
    unseededUses.set(name, "text" in code ? code.unseeded : []);
    if ("text" in code) codes.set(name, code);
    else {
      portable = false;
      const how = `this thread only${journal === null ? "" : ", without the journal"}`;
      warn(`${where}: ${name} cannot be sent to workers and will run on ${how}: ${code.reason}`);
    }
  }
  for (const [name, { merged }] of codes)
    if (merged.length > 0)
      warn(
        `${where}: the copy of ${name} has one ${listed(merged)}, which is wrong if those functions come from several calls of their factory; keep that state in an object to be sure`,
      );
  const unseeded = [...codes].filter(([, code]) => code.unseeded.length > 0);
  for (const [name] of unseeded)
    for (const { message } of unseededWarnings(name))
      warn(`${where}: ${message}${journal === null ? "" : "; the journal is not used"}`);
  return { codes, portable, journal: portable && unseeded.length === 0 ? journal : null };
}

const recent = new Map<OwnProtocol, KeptProtocol>();

/**
 * Returns the current code of a protocol, or undefined if it is built in or cannot be copied. Planning calls
 * this many times, so a copy is kept until the study, or else the current synchronous work, ends.
 */
export function currentCode(name: string): string | undefined {
  const own = ownProtocol(name);
  if (own === undefined) return undefined;
  if (recent.size === 0) queueMicrotask(() => recent.clear());
  return (keptProtocol(own, ofStudy.value ?? recent).code as Partial<ProtocolCode>).text;
}

/**
 * Returns the protocol for a probe on this thread. A user's protocol is copied, so that the run
 * leaves the script's variables as they are.
 */
export function probedProtocol({ protocol }: SystemSpec): AnyProtocol {
  const code = currentCode(protocol);
  return code === undefined ? protocolNamed(protocol) : loadProtocol(code).protocol;
}
