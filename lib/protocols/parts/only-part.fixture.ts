/** Wraps a protocol as the only part of an otherwise empty node. It must behave as it does on its own. */
import type { ParameterTable } from "../../core/settings/parameters.ts";
import type { AnyProtocol, Context } from "../../simulation/protocol.ts";
import type { PartReply } from "./part.ts";
import { type Holder, partIn, withParts } from "./with-parts.ts";

type Ctx = Context<Record<string, string | number | boolean>, PartReply>;

/**
 * @param groups number of groups, each containing every node, with operations routed by key. With 0, there is
 *   a single, untagged group.
 */
export function onlyPart(protocol: AnyProtocol, nodes = 3, groups = 0): AnyProtocol {
  const { name, title, source, promises, assumes, leavesOut, parameters, entry, answers } = protocol;
  const members = Array.from({ length: nodes }, (_, node) => node);
  const held = withParts<ParameterTable, Holder, PartReply>(
    {
      name,
      title,
      source,
      promises,
      assumes,
      leavesOut,
      parameters,
      entry,
      answers: answers ?? "register",
      ...(protocol.derive === undefined ? {} : { derive: protocol.derive }),
      boot: (_ctx, _disk, parts) => ({ parts }),
      ready: () => true,
      request: (node, operation, ctx) => partIn(node, operation.key % (groups || 1))?.request(operation, ctx),
      timers: {},
      messages: {
        replied: (_node, { operation, value, answer }, _from, ctx: Ctx) =>
          ctx.reply(operation, value, 0, answer),
        rejected: (_node, { operation, leader }, _from, ctx: Ctx) => ctx.refuse(operation, leader),
      },
      bytes: () => 0,
      sometimes: {},
      leads: ({ parts }) => parts.some(({ state }) => protocol.leads?.(state) ?? false),
    },
    {
      protocols: [protocol],
      ...(groups === 0 ? {} : { groups: () => groups }),
      inner: (settings) => ({ protocol, settings }),
      seatsOf: () => Array.from({ length: groups || 1 }, (_, group) => ({ group, members })),
    },
  );
  return held as unknown as AnyProtocol;
}
