/** Annotates errors thrown by a user-defined protocol with the file, line, and handler. */
import { EngineError, type ErrorData, isRejection, show } from "../core/errors.ts";
import { ProcessMistake } from "../simulation/processes/model.ts";
import type { Site } from "../simulation/processes/tracer.ts";
import { profileOf } from "../simulation/profile.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { STACK_FRAME } from "./defined-at.ts";

/** The file name that stack traces show for a protocol loaded from a string of code. */
export const CODE_NAME = "protolab-own-protocol.js";
/** Number of lines that `new Function` inserts before the body. */
export const FUNCTION_HEADER_LINES = 2;
/** Matches the comments that map bundled code to the user's files, and captures the source map in Base64. */
export const SOURCE_MAP = /\n\/\/# sourceURL=.*\n\/\/# source\w+=data:.*,(.*)/;

/** Returns a path or `file:` URL in a form in which the two can be compared. */
const plainPath = (file: string): string =>
  (file.startsWith("file:") ? decodeURIComponent(file.slice(5)) : file)
    .replaceAll("\\", "/")
    .replace(/^\/+/, "");

/** Lists the files that stack traces may show for bundled code. */
export function filesOfCode(code: string): string[] {
  const [, map] = SOURCE_MAP.exec(code) ?? [];
  return [CODE_NAME, ...(map === undefined ? [] : JSON.parse(atob(map)).sources)];
}

/**
 * Finds where the user's code threw an error, and in which handler.
 *
 * @param files the files that contain the protocol's code
 */
function locateError(
  protocol: AnyProtocol,
  error: Error,
  files: readonly string[],
): { readonly place: string; readonly handler: string; readonly called: string } {
  let place = protocol.name;
  let called = "";
  let found = false;
  for (const frame of (error.stack ?? "").split("\n")) {
    const [, functionName = "", path = "", line, column] = STACK_FRAME.exec(frame) ?? [];
    const isOwn = path !== "" && files.some((file) => plainPath(path).endsWith(plainPath(file)));
    if (!isOwn && found) break;
    if (!isOwn) continue;
    // Among the stack frames in the user's code, the innermost gives the error's location, and the outermost
    // identifies the handler.
    const own = path.endsWith(CODE_NAME)
      ? `${CODE_NAME}:${Number(line) - FUNCTION_HEADER_LINES}:${column}`
      : `${path.split(/[\\/]/).at(-1)}:${line}`;
    if (!found) place = own;
    found = true;
    called = functionName;
  }
  return { place, handler: handlerOf(protocol, called), called };
}

/** Returns the innermost line of the user's code in the stack of a process, and the name of the process's function. */
export function siteIn(protocol: AnyProtocol, { stack = "" }: Error, files: readonly string[]): Site {
  const frames = stack.split(/\bScheduler\.(?:resume|drain)\b|\bWorld\./)[0].split("\n");
  const own = frames
    .map((frame) => locateError(protocol, { stack: frame } as Error, files))
    .filter(({ place }) => place !== protocol.name);
  const [, name = ""] = /^(?:\S*\.)?([A-Za-z_$][\w$]*)(?: \[|$)/.exec(own.at(-1)?.called ?? "") ?? [];
  return { line: own[0]?.place ?? "", name: ["eval", "null"].includes(name) ? "" : name };
}

/** Maps a stack frame's function name to a handler, such as `Dispatcher.put [as h0]` to `messages.put`. */
function handlerOf(protocol: AnyProtocol, name: string): string {
  const names = name.match(/[\w$]+(?=\]?$| \[as )/g) ?? [];
  for (const table of ["messages", "timers", "commands", "always", "sometimes"] as const)
    for (const called of names) if (Object.hasOwn(protocol[table] ?? {}, called)) return `${table}.${called}`;
  return names[0] ?? "a handler";
}

/** Matches the runtime's message for a call of a method that `context.random` lacks. */
const UNKNOWN_DRAW = /\brandom\.\w+ is not a function$/;

const withHint = ({ message }: Error): string =>
  UNKNOWN_DRAW.test(message)
    ? `${message} (its methods are uniform, integer, exponential, and normal)`
    : message;

/** Formats a handler's error in one line: `my-store.ts:23: messages.put must not throw, got TypeError: …`. */
export function thrownByHandler(protocol: AnyProtocol, thrown: unknown, files: readonly string[]): string {
  if (thrown instanceof EngineError) return thrown.message;
  const error = thrown instanceof Error ? thrown : new Error(show(thrown));
  const { place, handler } = locateError(protocol, error, files);
  if (error instanceof ProcessMistake) return `${place}: ${error.message}`;
  if (!profileOf(protocol).hasUserHandlers) return `${place}: ${error.name}: ${error.message}`;
  return `${place}: ${handler} must not throw, got ${error.name}: ${withHint(error)}`;
}

type Handler = (...given: unknown[]) => unknown;
type Table = Readonly<Record<string, Handler>>;

/**
 * Wraps a protocol's handlers so that unexpected errors end with their origin: `… (messages.put,
 * my-store.ts:23)`.
 */
export function withErrorLocations(protocol: AnyProtocol, file: string): AnyProtocol {
  const annotating =
    (handler: Handler): Handler =>
    (...given) => {
      try {
        return handler(...given);
      } catch (error) {
        if (error instanceof Error && !isRejection(error)) {
          const origin = locateError(protocol, error, [file]);
          error.message = `${withHint(error)} (${origin.handler}, ${origin.place})`;
        }
        throw error;
      }
    };
  const all = (table: Table): Table =>
    Object.fromEntries(Object.entries(table).map(([name, handler]) => [name, annotating(handler)]));
  const { boot, request, messages, timers } = protocol as unknown as Readonly<Record<string, never>>;
  return {
    ...protocol,
    boot: annotating(boot),
    request: annotating(request),
    messages: all(messages),
    timers: all(timers),
  } as unknown as AnyProtocol;
}

/** Finds source locations, such as `my-store.ts:23`, for a protocol that was copied to a worker. */
export interface CodePlaces {
  /** Maps a line and column of the copy, which start at 1. */
  place(line: number, column: number): string;
  placeOfInvariant(name: string): string | undefined;
}

/**
 * Rewrites the locations in an error message from the copied code to the user's source file. An invariant
 * violation is prefixed with the location of that invariant.
 */
export function mapLocations(
  { message, broken }: ErrorData,
  { place, placeOfInvariant }: CodePlaces,
): string {
  const stated = broken?.kind === "invariant" ? placeOfInvariant(broken.name) : undefined;
  if (stated !== undefined) return `${stated}: ${message}`;
  return message.replace(/protolab-own-protocol\.js:(\d+):(\d+)/g, (_, line, column) =>
    place(Number(line), Number(column)),
  );
}
