/**
 * A set of items with IDs, in the order in which they were added. Requests that are in flight together have nearly
 * consecutive IDs. They share cache lines here, whereas a built-in `Map` scatters them.
 */
import { IdTable } from "./id-table.ts";

/** The list is compacted once it has this many holes for each item, plus a few. */
const HOLES_PER_ITEM = 3;
const FEW_HOLES = 64;

export class IdMap<Item extends { readonly id: number }> {
  size = 0;
  private readonly indexes = new IdTable();
  /** The items, with a hole for each deleted one. There are only holes before `first`. */
  private items: (Item | undefined)[] = [];
  private first = 0;

  constructor(items: readonly Item[] = []) {
    for (const item of items) this.add(item);
  }

  has(id: number): boolean {
    return this.indexes.has(id);
  }

  /** Adds an item. One with a known ID replaces the earlier item, in its position. */
  add(item: Item): void {
    const index = this.indexes.get(item.id);
    if (index >= 0) this.items[index] = item;
    else {
      if (this.items.length > (HOLES_PER_ITEM + 1) * this.size + FEW_HOLES) this.compact();
      this.indexes.add(item.id, this.items.push(item) - 1);
      this.size++;
    }
  }

  /** Removes and returns the item with an ID, if there is one. */
  take(id: number): Item | undefined {
    const index = this.indexes.get(id);
    if (index < 0) return undefined;
    const { items } = this;
    const item = items[index];
    items[index] = undefined;
    this.indexes.remove(id);
    this.size--;
    while (this.first < items.length && items[this.first] === undefined) this.first++;
    return item;
  }

  /** Returns the oldest items whose IDs are not excluded, in a new list. */
  oldest(limit = Number.POSITIVE_INFINITY, excluded?: Pick<IdTable, "has">): Item[] {
    const found: Item[] = [];
    for (let index = this.first; index < this.items.length && found.length < limit; index++) {
      const item = this.items[index];
      if (item !== undefined && !excluded?.has(item.id)) found.push(item);
    }
    return found;
  }

  private compact(): void {
    const items = this.oldest();
    for (const [index, { id }] of items.entries()) {
      this.indexes.remove(id);
      this.indexes.add(id, index);
    }
    this.items = items;
    this.first = 0;
  }
}
