/** Helpers that open a small real lab in a temporary folder, shared by the tests of one file. */

import { existsSync, mkdtempSync, readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { bundledCourse } from '../../src/course/bundled-course.ts'
import type { Lab } from '../../src/lab/lab.ts'
import type { LabEvent } from '../../src/language/answer-types.ts'
import { formatAnswer } from '../../src/language/answers/answer-format.ts'
import { answerFormatOf } from '../../src/language/command-classification.ts'
import { type LabRequest, openLabFor } from '../../src/runner/open-lab.ts'

export function freshFolder(): string {
  return mkdtempSync(join(tmpdir(), 'splitbrain-lab-'))
}

/** Returns the run folders under `folder` whose clusters have not been closed. */
export function stillOpen(folder: string): string[] {
  const runs = join(folder, '.splitbrain', 'runs')
  return readdirSync(runs).filter((name) => existsSync(join(runs, name, 'pid')))
}

/** Opens a lab that by default has three nodes and fast timings. */
export function openSmall(request: LabRequest = {}): Promise<Lab> {
  const { settings, ...rest } = request
  return openLabFor({
    nodes: 3,
    seed: 7,
    course: bundledCourse,
    baseDir: freshFolder(),
    ...rest,
    settings: { preset: 'fast', ...settings },
  })
}

export interface Shared {
  readonly lab: Lab
  readonly events: LabEvent[]
  /** Runs a command and returns the displayed answer as one string. */
  say(line: string): Promise<string>
  /** Runs each command, and fails the test unless its answer is ok. */
  must(...lines: readonly string[]): Promise<void>
}

export function sharedLab(request: LabRequest = {}): Shared {
  let lab: Lab | null = null
  const events: LabEvent[] = []
  const opened = (): Lab => {
    if (lab === null) throw new Error('the lab is not open')
    return lab
  }
  beforeAll(async () => {
    lab = await openSmall(request)
    lab.on('event', (event) => events.push(event))
    await must(lab, 'expect healthy within 20s', 'put city Oslo timeout=10s')
  })
  afterAll(() => lab?.close())
  return {
    get lab() {
      return opened()
    },
    events,
    say: (line) => say(opened(), line),
    must: (...lines) => must(opened(), ...lines),
  }
}

export async function say(lab: Lab, line: string): Promise<string> {
  const command = lab.parse(line)
  return formatAnswer(await lab.execute(command), answerFormatOf(command)).join('\n')
}

export async function must(lab: Lab, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const answer = await lab.do(line)
    if (answer.status !== 'ok') throw new Error(`${line}: ${answer.status} ${answer.text ?? ''}`)
  }
}
