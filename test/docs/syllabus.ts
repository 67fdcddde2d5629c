/** Generates docs/teaching/syllabus.md from the lesson index. */
import type { CourseWeek, LessonIndex } from '../../src/runner/lesson-index.ts'

export function syllabus({ weeks, themes, moved }: LessonIndex): string {
  return [
    ...weeks.flatMap(weekLines),
    '## Themes',
    '',
    'Each is a folder of `labs/`.',
    '',
    ...Object.entries(themes).map(([folder, title]) => `- \`${folder}\`: ${title}`),
    '',
    '## Lessons that have moved',
    '',
    '`play`, `run` and saved progress follow these names.',
    '',
    '| before | now |',
    '|---|---|',
    ...Object.entries(moved).map(([before, now]) => `| ${before} | ${now} |`),
  ].join('\n')
}

function weekLines({ title, lessons, coming = [] }: CourseWeek): string[] {
  return [
    `## ${title}`,
    '',
    ...lessons.map((lesson) => `- [${lesson.title}](../../labs/${lesson.name}.md) (${lesson.seconds}s)`),
    ...coming.map((planned) => `- coming: ${planned}`),
    '',
  ]
}
