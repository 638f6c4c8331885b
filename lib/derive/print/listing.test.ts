import assert from "node:assert/strict";
import { test } from "node:test";
import type { Definition } from "../algebra/named-counts.ts";
import { termOf } from "../algebra/read-term.ts";
import { number, ONE, symbol, textOf, ZERO } from "../algebra/terms.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import type { Threshold } from "../laws/laws.ts";
import {
  FINDER,
  form,
  MIXED,
  READ,
  screenedFor,
  structureFor,
  subjectFor,
  WRITE,
} from "../structures.fixture.ts";
import type { DelaySymbols } from "../terms/idle.ts";
import { itemFor, roleItemsFor } from "../terms/items.fixture.ts";
import type { Item } from "../terms/items.ts";
import type { ItemPath, RequestClass, Step } from "../terms/path-items.ts";
import type { RoleItems } from "../terms/role-items.ts";
import type { Structure } from "../terms/structure.ts";
import type { Printer } from "./listing.ts";
import { itemListOf } from "./listing.ts";

const plainly: Printer = (term) => ({ text: textOf(term), latex: `$${textOf(term)}` });

function step(
  from: string,
  message: string,
  to: string,
  items: readonly Item[],
  changes: Partial<Step> = {},
): Step {
  return { from, kind: message, to, items, isOfClient: false, ...changes };
}

const classFor = (steps: readonly Step[], changes: Partial<RequestClass> = {}): RequestClass => ({
  entry: "leader",
  kinds: steps.map((one) => one.kind),
  share: ONE,
  steps,
  ...changes,
});

const pathFor = (classes: readonly RequestClass[], changes: Partial<ItemPath> = {}): ItemPath => ({
  classes,
  form: form({ delay: 2 }),
  toClient: {},
  shapes: FINDER.shapes,
  condition: null,
  ...changes,
});

interface Listing {
  readonly paths?: readonly ItemPath[];
  readonly roles?: readonly RoleItems[];
  readonly changes?: Partial<Structure>;
  readonly print?: Printer;
  readonly options?: Parameters<typeof itemListOf>[2];
}

function listOf({ paths = [], roles = [], changes = {}, print = plainly, options }: Listing) {
  const list =
    itemListOf(structureFor({ write: { ...WRITE, items: { paths, roles } }, ...changes }), print, options) ??
    assert.fail("no list");
  return {
    ...list,
    titles: list.sections.map(({ title, isDetail }) => (isDetail ? `(${title})` : title)),
    rows: list.sections.map(({ rows }) => rows.map(({ label, text }) => `${label} = ${text}`)),
  };
}

const ofSteps = (...steps: Step[]): Listing => ({ paths: [pathFor([classFor(steps)])] });
const hop = (message: string, from = "leader", to = "follower", changes: Partial<Step> = {}): Step =>
  step(from, message, to, [itemFor("delay", message)], changes);

const STEPS = [
  hop("request", "client", "leader", { isOfClient: true }),
  step(
    "leader",
    "put",
    "follower",
    [itemFor("receive", "request"), itemFor("send", "put"), itemFor("delay", "put")],
    { isBroadcast: true },
  ),
  hop("ack", "follower", "leader"),
  step("leader", "reply", "client", [itemFor("receive", "ack"), itemFor("reply", "reply")]),
  hop("reply", "leader", "client", { isOfClient: true }),
];
const ROWS = [
  "client → leader: request = delay",
  "leader receives the request = cpuReceive",
  "leader → followers: put = delay + cpuSend",
  "follower → leader: ack = delay",
  "leader replies = cpuSend + cpuReceive",
  "leader → client: reply = delay",
];

test("each step is a row with its time, and the request's arrival has its own", () => {
  const { titles, rows, notes } = listOf(ofSteps(...STEPS));
  assert.deepEqual([titles, rows], [["Steps of a write"], [ROWS]]);
  assert.deepEqual(notes, [
    "This holds for requests that cause put and ack. The counts were traced at 3 to 12 nodes.",
  ]);
  assert.equal(itemListOf(structureFor(), plainly), null);
});

test("a client's steps are left out on request, or if the client is at the server", () => {
  assert.deepEqual(listOf({ ...ofSteps(...STEPS), options: { hasClients: false } }).rows, [
    ROWS.slice(1, -1),
  ]);
  assert.deepEqual(
    listOf(ofSteps(hop("request", "leader", "leader", { isOfClient: true }), hop("pass", "leader", "leader")))
      .rows,
    [["leader → leader: pass = delay"]],
  );
});

test("a symbol for the network's delay takes the place of the delays that it covers", () => {
  const rowsWith = (delays: DelaySymbols, changes: Partial<Structure> = {}) =>
    listOf({ ...ofSteps(...STEPS), options: { delays }, changes }).rows[0];
  assert.deepEqual(rowsWith({ path: "P" }), [
    ROWS[0],
    ROWS[1],
    "leader → followers: put = cpuSend",
    ROWS[4],
    ROWS[5],
    "network's delay of put and ack = P",
  ]);
  assert.deepEqual(rowsWith({ client: "Q" }), [
    ...ROWS.slice(1, -1),
    "network's delay of request and reply = Q",
  ]);
  assert.equal(
    rowsWith({ path: "P" }, { read: READ, screened: MIXED.screened }).at(-1),
    "network's delay of put and ack, as a mean over all requests = P",
  );
  assert.deepEqual(listOf({ ...ofSteps(STEPS[3]), options: { delays: { path: "P", client: "Q" } } }).rows, [
    [ROWS[4], "network's delay = P"],
  ]);
});

test("a step says which copy of a broadcast it waits for", () => {
  const copyFor = (times: string, more: Item[] = []): string => {
    const roles = [
      roleItemsFor("leader", [itemFor("send", "put", "(nodes - 1) / groups"), itemFor("send", "other", 3)]),
      roleItemsFor("follower", [itemFor("send", "put", 3)]),
    ];
    const changes = {
      write: {
        ...WRITE,
        items: {
          roles,
          paths: [
            pathFor([
              classFor([
                step("leader", "put", "follower", [
                  itemFor("send", "put", times),
                  itemFor("receive", "put", 7),
                  ...more,
                ]),
              ]),
            ]),
          ],
        },
      },
    };
    return listOf({ changes }).sections[0].rows[0].label.replace("leader → follower: put", "");
  };
  const needed = ", the copy that the reply needs";
  assert.deepEqual(
    ["1", "nodes - 1", "floor(nodes / 2)", "3", "ceil(nodes / 3)"].map((times) => copyFor(times)),
    ["", ", after all copies", ", the copy that completes the majority", needed, needed],
  );
  for (const mean of ["nodes / 2 + 1", "nodes / groups"])
    assert.equal(copyFor(mean), `${needed}, at its mean position in the broadcast`);
  assert.deepEqual(
    [1, 3].map((hops) => copyFor("3", [itemFor("delay", "put", hops)])),
    [needed, ", one after another"],
  );
  assert.match(copyFor("3", [itemFor("send", "put", -1, { isHeadStart: true })]), /an early one/);
});

test("steps use the paper's names for the roles, in the plural for a broadcast, and name their timers", () => {
  const given = subjectFor();
  const roleNames = { leader: "primary", follower: "proxy", "to request": "head", "to down": "leaf" };
  const screened = screenedFor({ ...given, protocol: { ...given.protocol, roleNames } });
  const timed = step("follower", "up", "switch", [itemFor("timer", "tick", 1, { cost: "delay" })], {
    isBroadcast: true,
  });
  const steps = [
    hop("put", "leader", "follower", { isBroadcast: true }),
    hop("down", "follower", "follower", { isBroadcast: true }),
    timed,
    hop("end"),
  ];
  const labelsOf = (...all: Step[]) =>
    listOf({ ...ofSteps(...all), changes: { screened } }).sections[0].rows.map(({ label }) => label);
  assert.deepEqual(labelsOf(...steps), [
    "head → proxies: put",
    "proxy → leaves: down",
    "leaf → switches: up, after the timer tick",
    "primary → proxy: end",
  ]);
  assert.deepEqual(labelsOf(STEPS[0]), ["client → head: request"]);
});

test("classes are told apart by their messages, or else by their entry, and each has its fraction", () => {
  const quick = classFor([hop("put")], { share: number(0.75) });
  const listWith = (other: RequestClass) => listOf({ paths: [pathFor([quick, other])] });
  const { titles, rows } = listWith(classFor([hop("put"), hop("retry")], { share: number(0.25) }));
  assert.deepEqual(titles, ["Steps of a write that causes no retry", "Steps of a write that causes retry"]);
  assert.deepEqual(
    rows.map(([first]) => first),
    ["fraction of all = 3 / 4", "fraction of all = 1 / 4"],
  );
  assert.deepEqual(listWith(classFor([hop("put")], { entry: "follower" })).titles, [
    "Steps of a write that enters at the leader",
    "Steps of a write that enters at the follower",
  ]);
});

test("the critical path comes first, and only the deepest paths remain beside a symbol for the delay", () => {
  const paths = [
    pathFor([classFor([hop("deep")])]),
    pathFor([classFor([hop("busy")])], { form: form({ cpuSend: 500 }) }),
  ];
  const { titles, rows } = listOf({ paths });
  assert.deepEqual(
    [titles, rows[0]],
    [
      ["Steps of a write", "(At other costs or sizes, the steps of a write)"],
      ["leader → follower: busy = delay"],
    ],
  );
  assert.deepEqual(listOf({ paths, options: { delays: { path: "P" } } }).rows, [
    ["network's delay of deep = P"],
  ]);
});

test("reads are listed only if the workload has them", () => {
  const read = { ...READ, items: { paths: [pathFor([classFor([hop("get")])])], roles: [] } };
  assert.deepEqual(
    [screenedFor(), MIXED.screened].map(
      (screened) => listOf({ ...ofSteps(hop("put")), changes: { read, screened } }).titles,
    ),
    [["Steps of a write"], ["Steps of a write", "Steps of a read"]],
  );
});

test("a role's messages are a count times a size, followed by its computing and the total of each resource", () => {
  const items = [
    itemFor("send", "put", "nodes - 1"),
    itemFor("out", "put", "nodes - 1"),
    itemFor("receive", "ack", 2),
    itemFor("in", "ack", 2, { payloads: ZERO }),
    itemFor("compute", "ack", 3, { cost: "cpuSend" }),
    itemFor("work", "", 1, { cost: "cpuReceive" }),
  ];
  const { titles, rows, sections } = listOf({ roles: [roleItemsFor("leader", items)] });
  assert.deepEqual(
    [titles, sections[0].rows[1].latex],
    [["Work of the leader per write"], "$2 \\times $header"],
  );
  assert.deepEqual(rows[0], [
    "sends put = (nodes - 1) × (payload + header)",
    "receives ack = 2 × header",
    "computes after ack = 3 * cpuSend",
    "works = cpuReceive",
    "in all, its CPU = (nodes + 2) * cpuSend + 2 * cpuReceive",
    "in all, its worker = cpuReceive",
    "in all, its outgoing link = (nodes - 1) * (payload + header) / bandwidth",
    "in all, its incoming link = 2 * header / bandwidth",
  ]);
});

test("a message has no size unless all of its copies cross the link alike, and fsyncs that are free have no row", () => {
  const firstRow = (items: Item[], print = plainly) =>
    listOf({ roles: [roleItemsFor("leader", items)], print }).rows[0]?.[0];
  assert.equal(firstRow([itemFor("send", "put", 3), itemFor("out", "put", 2)]), "sends put = 3");
  assert.equal(
    firstRow([itemFor("send", "put", 2), itemFor("out", "put", 2), itemFor("out", "put", 2)]),
    "sends put = 2",
  );
  const writes = [
    itemFor("disk", "put", 2),
    itemFor("disk", "put", 2, { cost: "diskBandwidth", payloads: ONE }),
  ];
  assert.equal(firstRow(writes), "writes to disk after put = 2 × payload");
  assert.equal(
    firstRow(writes.slice(0, 1), (term) => (textOf(term) === "fsync" ? null : plainly(term))),
    undefined,
  );
});

test("a title says which nodes of a role do the work, and only the busiest role is no detail", () => {
  const work = [itemFor("send", "put")];
  const roles = [
    roleItemsFor("leader", work),
    roleItemsFor("relay", work),
    roleItemsFor("voter", work, { isUniform: false }),
    roleItemsFor("leaf", work),
    roleItemsFor("leaf that sends nothing", []),
    roleItemsFor("relay that sends nothing", [], { isSingle: true }),
  ];
  assert.deepEqual(listOf({ roles }).titles, [
    "Work of the leader per write",
    "(Work of each relay per write)",
    "(Work of the busiest voter per write)",
    "(Work of each working leaf per write)",
  ]);
});

test("each printed name is defined, and a bound or listed values get a note", () => {
  const listWith = (definition: Definition) => {
    const screened = screenedFor();
    const { counts } = screened.subject;
    counts.define({ letter: "k", index: "unused", meaning: "" }, { kind: "bound", term: ONE });
    const named = counts.define({ letter: "k", index: "put", meaning: "puts" }, definition);
    return listOf({
      roles: [roleItemsFor("leader", [itemFor("send", "put", 1, { count: named })])],
      changes: { screened },
    });
  };
  const law = listWith({ kind: "law", term: symbol("nodes") });
  assert.deepEqual(
    [law.counts, law.notes],
    [
      [{ label: "puts", text: "k_put = nodes", latex: "$k_put = $nodes" }],
      ["The counts were traced at 3 to 12 nodes."],
    ],
  );
  const bound = listWith({ kind: "bound", term: symbol("nodes") });
  assert.deepEqual([bound.counts[0].text, bound.notes.length], ["k_put ≤ nodes", 2]);
  assert.match(bound.notes[1], /^A count with ≤/);
  assert.match(listWith({ kind: "listed", values: [[5, 2]] }).notes[1], /^A count with a capital letter/);
});

test("the notes state the path's condition, unless a gate covers it, and leave out the masters", () => {
  const atLeast = (text: string, least: number) => ({ term: { term: termOf(text) }, least }) as Threshold;
  const noteFor = (condition: Threshold, times = "1", more: Listing = {}): string =>
    listOf({
      paths: [
        pathFor([classFor([step("leader", "put", "follower", [itemFor("send", "put", times)])])], {
          condition,
        }),
      ],
      ...more,
    }).notes[0].replace("This holds for requests that cause put", "");
  assert.equal(
    noteFor(atLeast("nodes", 4), "1", { options: { masters: 1 } }),
    ", as they do with 3 or more nodes. The counts were traced at 2 to 11 nodes.",
  );
  assert.match(noteFor(atLeast("nodes - groups", 2)), /^, as they do with nodes - groups ≥ 2\./);
  assert.match(noteFor(atLeast("nodes", 4), "g_put"), /^\. The counts/);
  assert.match(
    noteFor(atLeast("nodes", 4), "g_put", { changes: { range: atLeast("nodes", 6) } }),
    /^, as they do with 6 or more/,
  );
});

test("the notes give the range of each variable, the other settings, and the groups that must be equal", () => {
  const items = [itemFor("send", "put", 1, { equalGroups: { setting: "width", spared: 1 } })];
  const roles = [
    roleItemsFor("leader", items, {
      shapes: [
        { nodes: 5, width: 4 },
        { nodes: 5, width: 2 },
      ],
    }),
  ];
  const notesWith = (variables: string[]) =>
    listOf({ roles, changes: { screened: screenedFor({ ...subjectFor(LOCAL), variables }) } }).notes;
  const exact = "They are exact if width divides nodes - 1. With unequal groups, some are off by about one.";
  assert.deepEqual(notesWith(["width"]), ["The counts were traced at 5 nodes and width 2 to 4.", exact]);
  assert.deepEqual(notesWith([]), [
    "The counts were traced at 5 nodes.",
    exact,
    "They were traced only with width=1.",
  ]);
});
