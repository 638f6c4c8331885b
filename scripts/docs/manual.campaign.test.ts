/**
 * Runs every shell command and TypeScript block in the README and under `docs`. Each must succeed and print
 * output. Examples that are marked as slow run in `snippets.campaign.test.ts`.
 */
import { typePages } from "./reader.fixture.ts";

typePages();
