/** Replaces the readers of config files and of JSON in Explore, whose sliders set a system without files. */
import type * as json from "../../core/json-lines.ts";
import { needsNode } from "../../core/needs-node.ts";
import type * as configuration from "../../products/config/configuration.ts";

export const readConfiguration: typeof configuration.readConfiguration = needsNode("config");

export const accountNotes: typeof configuration.accountNotes = needsNode("config");

export const jsonLines: typeof json.jsonLines = needsNode("a JSON file");
