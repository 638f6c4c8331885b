import assert from "node:assert/strict";
import { test } from "node:test";
import { noBrowserHint } from "./browser.ts";

test("the hint recommends a browser that the platform's package manager can install", () => {
  // Homebrew has disabled the `chromium` cask because it is unsigned.
  assert.match(noBrowserHint("darwin"), /; install one with: brew install --cask google-chrome \(/);
  assert.match(noBrowserHint("linux"), /; install one with: apt-get install -y chromium \(/);
});
