/** Replaces `products/config/readers.ts` in Explore, whose sliders set a product without a config file. */
import { needsNode } from "../../core/needs-node.ts";
import type * as readers from "../../products/config/readers.ts";

export const READERS: typeof readers.READERS = {};

export const readProperties: typeof readers.readProperties = needsNode("config");
