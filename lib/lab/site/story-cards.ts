/** Draws the stories' cards for the home pages. Each card shows the chart that its story opens on. */
import { exploreFigure } from "../explore/figure.ts";
import { timeLine } from "../explore/single-run.ts";
import { sizingFigure } from "../explore/sizing-figure.ts";
import { queryOf, STORIES, type Story, subjectOf } from "../explore/stories.ts";
import { storm } from "../explore/storm.ts";
import { Explored, sketchOf } from "../explore/study.ts";
import { readState, variantsOf } from "../explore/table.ts";
import type { StoryCard } from "../messages.ts";
import { svgUrl } from "../server/notebook-list.ts";

const WIDTH = 440;
const HEIGHT = 320;

/** Draws a story's main chart as SVG. */
export function storyPicture(story: Story): string {
  const state = readState(story.state);
  const subject = subjectOf(state);
  if (subject === "crash") return timeLine(state, WIDTH, HEIGHT).svg;
  if (subject === "storm") return storm(state, WIDTH, HEIGHT).svg;
  if (subject === "size") return sizingFigure(state, null, WIDTH, HEIGHT);
  const curves = variantsOf(state).map((variant) => sketchOf(new Explored(variant.state)));
  return exploreFigure({ state, curves }, [], { width: WIDTH, height: HEIGHT });
}

export const storyCards = (): StoryCard[] =>
  STORIES.map((story) => ({
    question: story.question,
    query: queryOf(story),
    picture: svgUrl(storyPicture(story)),
  }));
