/** Follows the tutorials in docs/getting-started through the built command, and compares its output with what the pages show. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { answers, freshFolder, runBuilt } from '../built-cli-runner.ts'

/** A shell command, the lines typed at its prompt, and the output shown. A session may go on over several blocks. */
interface Session {
  readonly args: readonly string[]
  readonly input: string[]
  readonly shown: string[]
}

interface Edit {
  readonly file: string
  apply(text: string): string
}

function stepsOf(page: string): (Session | Edit)[] {
  const steps: (Session | Edit)[] = []
  let file = ''
  let session: Session | undefined
  for (const [, name, language, body = ''] of page.matchAll(/(?:Save this as `(\S+)`:\n\n)?^```(\w+)\n([\s\S]*?)\n```$/gm)) {
    const lines = body.split('\n')
    file = name ?? file
    if (name !== undefined) steps.push({ file, apply: () => body })
    else if (language === 'diff') steps.push({ file, apply: (text) => applyDiff(text, lines) })
    else
      for (const line of lines) {
        if (line.startsWith('$ splitbrain')) {
          session = { args: line.split(' ').slice(2), input: [], shown: [] }
          steps.push(session)
        } else if (session === undefined) throw new Error(`no command comes before: ${line}`)
        else if (line.startsWith('> ')) session.input.push(line.slice(2))
        else session.shown.push(line)
      }
  }
  return steps
}

function applyDiff(text: string, lines: readonly string[]): string {
  const without = (sign: string): string => lines.flatMap((line) => (line.startsWith(sign) ? [] : [line.slice(1)])).join('\n')
  expect(text.split(without('+')), 'the diff must fit in one place').toHaveLength(2)
  return text.replace(without('+'), () => without('-'))
}

/** Hides what differs between runs: times, rates, seeds, column widths, and which node won the election. */
function withoutVariation(lines: readonly string[]): string {
  return lines
    .join('\n')
    .replace(/\d[\d,]*\.\d+|\d[\d,]*(?= seeds\/s)|(?<=seed |term )\d+/g, 'N')
    .replace(/(?<=killed |restart |restarted )n\d/g, 'nN')
    .replace(/ +/g, ' ')
}

/** A line `…` stands for any number of lines, and `…` within a line for any text in it. */
function patternOf(shown: readonly string[]): RegExp {
  const literal = `${withoutVariation(shown)}\n`.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  return new RegExp(`^${literal.replace(/^…\n/gm, '(?:.*\n)*').replaceAll('…', '.*')}$`)
}

// The last page has three searches.
for (const [name, tags] of Object.entries({ 'first-lab': [], 'reading-a-violation': [], 'first-protocol': ['deep'] }))
  test(`${name} prints what the page shows`, { tags }, async () => {
    const steps = stepsOf(readFileSync(`docs/getting-started/${name}.md`, 'utf8'))
    expect(steps).not.toEqual([])
    const folder = freshFolder()
    for (const step of steps) {
      if ('file' in step) {
        const path = join(folder, step.file)
        writeFileSync(path, step.apply(readFileSync(path, { encoding: 'utf8', flag: 'a+' })))
        continue
      }
      const { out, err } = await runBuilt(step.args, step.input.map((line) => `${line}\n`).join(''), folder)
      expect(`${withoutVariation(answers(out))}\n`, `splitbrain ${step.args.join(' ')}\n${out}${err}`).toMatch(patternOf(step.shown))
    }
  })
