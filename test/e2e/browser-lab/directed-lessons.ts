/** Lists the bundled lessons that direct their picture. */
import { readFileSync } from 'node:fs'
import { hasShowComment } from '../../../src/browser-lab/lesson/show-comment.ts'
import { lessonList } from '../../../src/course/lessons/catalogue.ts'
import { labsFolder } from '../../../src/runner/bundled-labs.ts'

export const DIRECTED_LESSONS = lessonList(new Map())
  .map(({ name }) => name)
  .filter((name) => hasShowComment(readFileSync(`${labsFolder()}${name}.md`, 'utf8')))
