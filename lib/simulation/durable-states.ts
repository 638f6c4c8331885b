/** The on-disk state of every node, built from its durable records. It survives crashes. */
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { NodeId } from "../core/spec/system.ts";
import type { AnyProtocol } from "./protocol.ts";

export class DurableStates {
  /**
   * Each node's on-disk state. An entry is null until the node first writes or crashes. The protocol's `boot`
   * handler treats null as a first boot.
   */
  readonly held: (object | null)[];
  private readonly protocol: AnyProtocol;
  private readonly settings: ValuesOf<ParameterTable>;

  constructor(protocol: AnyProtocol, settings: ValuesOf<ParameterTable>, nodes: number) {
    this.protocol = protocol;
    this.settings = settings;
    this.held = new Array<object | null>(nodes).fill(null);
  }

  clear(): void {
    this.held.fill(null);
  }

  /** Applies a record that has become durable. */
  store(node: NodeId, record: object): void {
    const { durable, rules } = this.protocol;
    this.format(node);
    durable?.store(this.held[node] as object, record, rules);
  }

  /**
   * Initializes a node's disk on the node's first write or crash. Later boots recover from the disk, even if
   * it holds no records.
   */
  format(node: NodeId): void {
    this.held[node] ??=
      this.protocol.durable?.empty(this.settings, this.held.length, this.protocol.rules) ?? null;
  }
}
