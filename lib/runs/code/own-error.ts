/** Describes an exception that a user's protocol threw on this thread. */
import { filesOfCode, mapLocations, thrownByHandler } from "../../protocols/handler-error.ts";
import type { OwnProtocol } from "../../protocols/registry.ts";
import { keptProtocol } from "./protocol-code.ts";

/** Returns the error's message, with its line in the user's file or cell. */
export function locatedMessage(own: OwnProtocol, error: unknown): string {
  const { code } = keptProtocol(own);
  if (code === undefined || !("text" in code))
    return thrownByHandler(own.protocol, error, [own.place?.file ?? "?"]);
  const message = thrownByHandler(own.protocol, error, filesOfCode(code.text));
  return mapLocations({ name: "", message }, code);
}
