/** Decides whether a story's text applies to the state of the page. */
import { numberOf } from "./explore/knobs.ts";
import type { Story } from "./explore/stories.ts";
import { type ExploreState, readState, stateText, systemsIn } from "./explore/table.ts";

/** Returns a text that is equal for two states if they have the same settings in the sections that `own` uses. */
function setupOf(state: ExploreState, own: ExploreState): string {
  const { system, values, seed, crash, down, storm, need, versus } = state;
  // A slider writes 0.1 ms as 100 us.
  const settings = system.knobs.map((knob) =>
    knob.choices === undefined ? numberOf(system, knob, values[knob.name]) : values[knob.name],
  );
  const sections = [
    own.crash && [crash, down, seed],
    own.storm && storm,
    own.need && need,
    own.versus && versus,
  ];
  return JSON.stringify([system.id, settings, sections]);
}

/** Whether a state has the story's own settings, or those of its experiment. */
export function isWithin(story: Story, state: ExploreState): boolean {
  // The page has loaded only the systems of its own state.
  const loaded = systemsIn(stateText(state));
  if (!systemsIn(story.state).every((id) => loaded.includes(id))) return false;
  return ["", ...story.tried].some((changes) => {
    const merged = Object.fromEntries([...new URLSearchParams(story.state), ...new URLSearchParams(changes)]);
    const own = readState(String(new URLSearchParams(merged)));
    return setupOf(state, own) === setupOf(own, own);
  });
}
