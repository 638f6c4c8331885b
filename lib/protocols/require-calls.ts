/**
 * Rejects a workload with calls that the protocol does not support. The error lists the protocols that
 * support those calls.
 */
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { type CallMix, checkCalls } from "../simulation/supported-calls.ts";
import { protocolIndex } from "./index.ts";

export function requireCalls(
  where: string,
  protocol: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
  asked: CallMix,
): void {
  const supporting = [...protocolIndex.values()]
    .filter(({ calls }) => calls === true)
    .map(({ name }) => name);
  checkCalls(where, protocol, settings, asked, supporting);
}
