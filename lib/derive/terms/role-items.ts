/** Lists the work of each role by kind of message, with a law for every count, and adds it up to the load. */

import { average, sum } from "../../core/math/sum.ts";
import { listed } from "../../core/words.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { number, type Term } from "../algebra/terms.ts";
import type { CountLaws } from "../laws/count-laws.ts";
import type { RoleSizes } from "../laws/role-sizes.ts";
import type { Shapes } from "../laws/shapes.ts";
import { type Booked, ON_CPU } from "../trace/ledger.ts";
import { blockMean, type Measured } from "../trace/measured.ts";
import { type Label, type Piece, Splitter, secondsIn } from "../trace/pieces.ts";
import { rolesAt } from "../trace/roles.ts";
import { type Subject, turnsAt } from "../trace/subject.ts";
import { kindsByNode, type NodeKinds, type Traces, tiersOf, turnsOf } from "../trace/traces.ts";
import { heaviestDuty, itemsOfDuty } from "./duties.ts";
import { formOfItems, type Item, itemsOf, scaledItems, secondsOf, type Tally, tallyOf } from "./items.ts";
import {
  busiestAmong,
  byResource,
  type Load,
  RESOURCES,
  type Resource,
  type RoleLoad,
  type RoleNodes,
} from "./load.ts";

/** The work per request at the busiest node of a role. */
export interface RoleItems {
  readonly role: string;
  readonly isUniform: boolean;
  /** Whether the role has one node at every probed shape. */
  readonly isSingle: boolean;
  readonly items: readonly Item[];
  /** 1 where the role exists. It is a named count if a swept cluster lacks the role. */
  readonly gate: Term;
  /** The probed shapes that have the role. */
  readonly shapes: readonly Shape[];
  /** The nodes that do this work at each of those shapes. */
  readonly busiest: ReadonlyMap<Shape, readonly number[]>;
}

const BESIDE_CPU: Partial<Record<Label["activity"], Resource>> = {
  work: "worker",
  out: "egress",
  in: "ingress",
  disk: "disk",
};

/** Returns the resource that a use keeps busy. Delays keep none busy, and with group commit neither do fsyncs. */
export function resourceOf({ system }: Subject, { activity, cost }: Label): Resource | undefined {
  if (ON_CPU.includes(activity)) return "cpu";
  if (cost === "fsync" && system.disk?.groupCommit !== false) return undefined;
  return BESIDE_CPU[activity];
}

/** The nodes of a role that send and receive the same kinds of messages, as the middle of a chain does. */
interface Part extends NodeKinds {
  readonly role: string;
  readonly nodes: readonly number[];
}

function partsIn(
  booked: readonly Booked[],
  roles: readonly string[],
  { rotating, divided }: Traces,
): Map<string, Part> {
  const kinds = kindsByNode(booked, roles.length);
  const all = roles.map((role, node) => {
    // A short trace shows only some of the jobs that a node takes in turn.
    const isKnown = !rotating.has(role) || divided.has(role);
    return { role, node, ...(isKnown ? kinds[node] : { sends: [], receives: [] }) };
  });
  const parts = Map.groupBy(all, ({ role, sends, receives }) => `${role}|${sends}|${receives}`);
  return new Map([...parts].map(([key, own]) => [key, { ...own[0], nodes: own.map(({ node }) => node) }]));
}

/** Names each part by its role and, if the role has several, by the messages that tell them apart. */
export function namesOf(parts: ReadonlyMap<string, Part>): Map<string, string> {
  const busy = [...parts.values()].filter(({ sends, receives }) => sends.length + receives.length > 0);
  const list = (kinds: readonly string[]): string => listed(kinds) || "nothing";
  const entries = [...parts].map(([key, part]): [string, string] => {
    const { role, sends, receives } = part;
    const others = (busy.includes(part) ? busy : [...parts.values()]).filter(
      (one) => one !== part && one.role === role,
    );
    if (others.length === 0) return [key, role];
    if (others.some((one) => String(one.sends) === String(sends)))
      return [key, `${role} that receives ${list(receives)}, and sends ${list(sends)}`];
    const own = sends.filter((kind) => !others.some((one) => one.sends.includes(kind)));
    return [
      key,
      `${role} that sends ${own.length > 0 || sends.length === 0 ? list(own) : `only ${list(sends)}`}`,
    ];
  });
  return new Map(entries);
}

/** The parts of a cluster, which are those of its writes for reads too. */
export class Parts {
  private readonly byShape = new Map<Shape, ReadonlyMap<string, Part>>();
  /** The name of each part that the user's clusters have, or much larger ones. */
  readonly names: ReadonlyMap<string, string>;
  /** The sizes of the protocol's own roles, or else the numbers of nodes that receive each kind of message. */
  readonly sizes: RoleSizes;

  constructor({ screened, finder, swept, regular, listed: own, traces }: Shapes) {
    for (const shape of finder.shapes) {
      const { point, booked } = traces.ofLoad(shape);
      this.byShape.set(shape, partsIn(booked, rolesAt(screened.subject, point), traces));
    }
    const largest = own.reduce((a, b) => (b.nodes > a.nodes ? b : a));
    this.names = namesOf(
      new Map([...swept, largest].flatMap((shape) => [...(this.byShape.get(shape) ?? [])])),
    );
    const hasRoles = screened.subject.protocol.role !== undefined;
    const sizesAt = (shape: Shape): Map<string, number> => {
      const sizes = new Map<string, number>();
      for (const { role, receives, nodes } of this.byShape.get(shape)?.values() ?? []) {
        const name = hasRoles ? role : `${role} that receives ${receives[0] ?? "nothing"}`;
        sizes.set(name, (sizes.get(name) ?? 0) + nodes.length);
      }
      return sizes;
    };
    this.sizes = new Map(regular.map((shape) => [shape, sizesAt(shape)]));
  }

  /** Lists the nodes of each named part. */
  readonly nodesAt: RoleNodes = ({ shape }) =>
    new Map(
      [...this.names].flatMap(([key, name]) => {
        const nodes = this.byShape.get(shape)?.get(key)?.nodes;
        return nodes ? [[name, nodes] as const] : [];
      }),
    );
}

const ROUNDING = 1e-6;

interface Work {
  readonly roles: ReadonlyMap<
    string,
    { readonly tally: Tally; readonly members: readonly number[]; readonly isUniform: boolean }
  >;
  /** The messages between nodes. */
  readonly messages: Tally;
}

function workAt(traces: Traces, splitter: Splitter, parts: Parts, shape: Shape): Work {
  const { subject, typical } = traces.screened;
  const { nodes } = shape;
  const { point, booked } = traces.ofLoad(shape);
  splitter.learn(booked, point, (other) => traces.forLoad(other));
  const size = turnsAt(subject, point);
  const turns = turnsOf(booked, size).map((turn) => turn.flatMap(({ uses }) => uses));
  const byNode = turns.map((uses) => {
    const pieces = Array.from({ length: nodes }, (): Piece[] => []);
    for (const use of uses)
      if (!["delay", "timer"].includes(use.activity))
        pieces[use.node]?.push(...splitter.piecesOf(use, point));
    return pieces;
  });
  const busy = (pieces: readonly Piece[]): number =>
    sum(pieces.map((piece) => (resourceOf(subject, piece) ? secondsIn(piece, typical) : 0)));
  const works = Array.from({ length: nodes }, (_, node) =>
    blockMean(
      byNode.map((turn) => busy(turn[node])),
      traces.loadVaries,
    ),
  );
  const workOf = (node: number): Measured => works[node];
  const roleOf = rolesAt(subject, point);
  const roles = [...parts.nodesAt(point)].map(([name, all]) => {
    const role = roleOf[all[0]];
    const sharesEqually = traces.rotating.has(role) && !traces.uneven.has(role);
    const working = traces.divided.has(role) ? all.filter((node) => workOf(node).value > 0) : [];
    const tiers = working.length > 0 ? tiersOf(booked, working) : [all];
    const meanOf = (tier: readonly number[]): number => average(tier.map((node) => workOf(node).value));
    const sharing = tiers.reduce((a, b) => (meanOf(b) > (1 + ROUNDING) * meanOf(a) ? b : a));
    const members = sharesEqually ? sharing : busiestAmong(all, workOf);
    const samples = byNode.map((turn) => members.flatMap((node) => turn[node]));
    const tally = tallyOf(samples, traces.loadVaries, size * members.length);
    return [name, { tally, members, isUniform: members.length === all.length }] as const;
  });
  const between = turns.map((uses) =>
    uses.flatMap((use) =>
      use.activity === "delay" && Math.max(use.node, use.peer) < nodes ? splitter.piecesOf(use, point) : [],
    ),
  );
  return { roles: new Map(roles), messages: tallyOf(between, traces.loadVaries, size) };
}

const busyWith = (subject: Subject, items: readonly Item[]): RoleLoad["busy"] =>
  byResource((resource) =>
    formOfItems(
      subject,
      items.filter((item) => resourceOf(subject, item) === resource),
    ),
  );

export function loadOfRole(
  subject: Subject,
  { role, isUniform, items, gate }: Omit<RoleItems, "isSingle" | "shapes" | "busiest">,
): RoleLoad {
  const gated = scaledItems(items, gate);
  const syncs = gated.flatMap(({ cost, count }) => (cost === "fsync" ? count : []));
  return {
    role,
    isUniform,
    busy: busyWith(subject, gated),
    syncs: subject.counts.marked(sumOfCounts(syncs)),
  };
}

/** Returns the work of a role's heaviest duty, as the largest of the user's clusters shows it. It must have exact laws. */
function dutyOf(
  { listed: own }: Shapes,
  traces: Traces,
  { items, gate, shapes, busiest }: RoleItems,
): Pick<RoleLoad, "onDuty"> {
  const [largest] = shapes.filter((shape) => own.includes(shape)).sort((a, b) => b.nodes - a.nodes);
  const duty = largest && heaviestDuty(traces.ofLoad(largest).booked, busiest.get(largest) ?? []);
  const work = duty ? itemsOfDuty(items, duty) : [];
  return work.length > 0 && work.every(({ count }) => traces.screened.subject.counts.isExact(count))
    ? { onDuty: busyWith(traces.screened.subject, scaledItems(work, gate)) }
    : {};
}

/** Derives the load of a request that is alone. */
export async function itemLoad(
  shapes: Shapes,
  traces: Traces,
  laws: CountLaws,
  parts: Parts,
): Promise<{ readonly load: Load; readonly roles: readonly RoleItems[] }> {
  const { screened, finder, swept } = shapes;
  const { subject, typical } = screened;
  const splitter = new Splitter(subject, traces.ofLoad(typical.shape).point);
  const all = new Map<Shape, Work>();
  for (const shape of finder.shapes) {
    all.set(shape, workAt(traces, splitter, parts, shape));
    await subject.pause();
  }
  const totalOf = (tally: Tally | undefined, resource?: Resource): number =>
    sum(
      [...(tally?.values() ?? [])].map((item) =>
        resourceOf(subject, item) === resource ? secondsOf(subject, item, typical) : 0,
      ),
    );
  const roles = [...parts.names.values()].map((role): RoleItems => {
    const own = [...all].flatMap(([shape, work]) => {
      const found = work.roles.get(role);
      return found && (shapes.regular.includes(shape) || swept.includes(shape)) ? { shape, ...found } : [];
    });
    const tallies = new Map(own.map(({ shape, tally }) => [shape, tally]));
    const wholeAt = (shape: Shape): number =>
      Math.max(...RESOURCES.map((one) => totalOf(tallies.get(shape), one)));
    const members = own.map((one) => one.members.length);
    const where = `per request by the busiest ${role}`;
    const lacking = finder.shapes.filter((shape) => !all.get(shape)?.roles.has(role));
    const wish = {
      letter: "g",
      index: role.split(" ")[0],
      meaning: `1 if the cluster has a ${role}, or else 0`,
    };
    return {
      role,
      isUniform: own.every(({ isUniform }) => isUniform),
      isSingle: own.every(({ isUniform, members }) => isUniform && members.length === 1),
      items: itemsOf(subject, laws, { tallies, wholeAt, point: typical, where, members }),
      gate: lacking.some((shape) => swept.includes(shape))
        ? laws.gate([...tallies.keys()], lacking, wish)
        : number(1),
      shapes: [...tallies.keys()],
      busiest: new Map(own.map((one) => [one.shape, one.members])),
    };
  });
  const sent = new Map(
    [...all]
      .filter(([shape]) => shapes.regular.includes(shape))
      .map(([shape, work]) => [shape, work.messages]),
  );
  const wholeAt = (shape: Shape): number => totalOf(sent.get(shape));
  const messages = itemsOf(subject, laws, { tallies: sent, wholeAt, point: typical, where: "per request" });
  return {
    roles,
    load: {
      messages: subject.counts.marked(sumOfCounts(messages.map(({ count }) => count))),
      roles: roles.map((role) => ({ ...loadOfRole(subject, role), ...dutyOf(shapes, traces, role) })),
    },
  };
}
