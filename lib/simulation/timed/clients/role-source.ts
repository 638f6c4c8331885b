/**
 * Generates operations for a workload with several client roles, each with its own load. Locations and users
 * are numbered consecutively across roles.
 */
import type { RandomStreams } from "../../../core/random/random.ts";
import type { RoleSpec } from "../../../core/spec/system.ts";
import type { Operation } from "../../protocol.ts";
import type { ArrivalProcess } from "./arrivals.ts";
import { type OperationSource, PlainSource } from "./operation-source.ts";

/** A role, with the global indexes of its first location and its first user. */
interface Role {
  readonly name: string;
  readonly source: PlainSource;
  readonly firstPlace: number;
  readonly places: number;
  readonly firstUser: number;
}

/** Merges the arrival processes of all roles. */
class MergedArrivals implements ArrivalProcess {
  private readonly merged: readonly ArrivalProcess[];
  /**
   * Seconds until each process's next arrival. The times are relative rather than absolute, so that with a
   * single role the interarrival times pass through without rounding error.
   */
  private readonly left: number[];
  /**
   * Index of the arrival process that produced the most recent interarrival time (`gap`), or -1 if there has
   * been none.
   */
  last = -1;

  constructor(merged: readonly ArrivalProcess[]) {
    this.merged = merged;
    this.left = merged.map((arrivals) => arrivals.gap());
  }

  gap(): number {
    const { left, last } = this;
    if (last >= 0) left[last] = this.merged[last].gap();
    let first = 0;
    for (let i = 1; i < left.length; i++) if (left[i] < left[first]) first = i;
    const gap = left[first];
    for (let i = 0; i < left.length; i++) if (i !== first) left[i] -= gap;
    this.last = first;
    return gap;
  }
}

export class RoleSource implements OperationSource {
  readonly arrivals: MergedArrivals | null;
  readonly users: number;
  private readonly roles: readonly Role[];
  private readonly open: readonly Role[];
  /** The role of each client location. */
  private readonly roleAt: readonly Role[];
  /** The role of each closed-loop user. */
  private readonly roleOf: readonly Role[];

  constructor(roles: readonly RoleSpec[], streams: RandomStreams, wanted: number) {
    let firstPlace = 0;
    let firstUser = 0;
    this.roles = roles.map(({ name, load }, i) => {
      // The first role uses the same random streams as a workload without roles.
      const source = new PlainSource(load, streams, wanted, i === 0 ? "" : ` of role ${i}`);
      const role = { name, source, firstPlace, places: load.clients.length, firstUser };
      firstPlace += load.clients.length;
      firstUser += source.users;
      return role;
    });
    this.users = firstUser;
    this.roleAt = this.roles.flatMap((role) => Array.from({ length: role.places }, () => role));
    this.roleOf = this.roles.flatMap((role) => Array.from({ length: role.source.users }, () => role));
    this.open = this.roles.filter(({ source }) => source.arrivals !== null);
    const merged = this.open.flatMap(({ source }) => source.arrivals ?? []);
    this.arrivals = merged.length === 0 ? null : new MergedArrivals(merged);
  }

  get activePlaces(): number[] {
    return this.roles.flatMap(({ source, firstPlace }) =>
      source.activePlaces.map((place) => firstPlace + place),
    );
  }

  drawPlace(): number {
    const { source, firstPlace } = this.open[this.arrivals?.last ?? 0];
    return firstPlace + source.drawPlace();
  }

  placeOfUser(user: number): number {
    const { source, firstPlace, firstUser } = this.roleOf[user];
    return firstPlace + source.placeOfUser(user - firstUser);
  }

  drawThink(user: number): number {
    return this.roleOf[user].source.drawThink();
  }

  patience(place: number): number {
    return this.roleAt[place].source.patience();
  }

  draw(id: number, handle: number, client: number, seen: number, time: number, place: number): Operation {
    const { name, source } = this.roleAt[place];
    return { role: name, ...source.draw(id, handle, client, seen, time) };
  }
}
