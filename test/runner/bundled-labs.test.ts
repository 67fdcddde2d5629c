import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { initialSteps } from '../../src/course/lessons/player/reducer.ts'
import { groupSteps } from '../../src/course/lessons/player/step-display.ts'
import { whyConstant } from '../../src/lab/expect/warnings/constant-comparison.ts'
import { withNestedCommands } from '../../src/language/command-ast-queries.ts'
import type { LabStep } from '../../src/language/lab-file/lab-file-types.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { bundledLabName, labsFolder, resolveLabPath, shortLabPath } from '../../src/runner/bundled-labs.ts'
import { loadLabs, readLabs } from '../../src/runner/lab-loader.ts'
import { readCourseWeeks } from '../../src/runner/lesson-index.ts'

const warnings: unknown[] = []
const bundledLabs = await loadLabs({ paths: [labsFolder()], stdin: null, tags: [], warn: (warning) => warnings.push(warning) })

test('the bundled labs load without a warning', () => {
  expect(warnings).toEqual([])
})

test('a bundled lab is found by name from any folder', () => {
  const smoke = join(labsFolder(), 'smoke.md')
  expect([resolveLabPath('smoke'), resolveLabPath('smoke.md')]).toEqual([smoke, smoke])
  expect(bundledLabName(smoke)).toBe('smoke')
  expect(bundledLabName('/somewhere/else.md')).toBeNull()
  expect(readLabs({ paths: ['smoke'], stdin: null, tags: [] }).map(({ lab }) => lab.title)).toEqual(['Smoke, every fault once'])
})

test('a path in the working directory takes precedence, and a missing lab is reported as typed', () => {
  expect(resolveLabPath('package.json')).toBe('package.json')
  expect(resolveLabPath(join('labs', 'smoke'))).toBe(join(labsFolder(), 'smoke.md'))
  expect(() => readLabs({ paths: ['no-such-lab'], stdin: null, tags: [] })).toThrow('there is no no-such-lab')
})

test('the absolute path of a bundled lab is shortened to its name', () => {
  const files = [`${labsFolder()}/dynamo/cap.md`, 'labs/smoke.md', '/home/ada/labs/smoke.md']
  expect(files.map(shortLabPath)).toEqual(['dynamo/cap', 'labs/smoke.md', '/home/ada/labs/smoke.md'])
})

test('the lesson index lists every lab, with its title and how long it takes', () => {
  const lessons = readCourseWeeks().flatMap((week) => week.lessons)
  const rows = lessons.map(({ name, title, seconds }) => ({ title, file: `${name}.md`, fast: seconds > 0 && seconds <= 600 }))
  const labs = bundledLabs.map(({ file, lab }) => ({ title: lab.title, file: relative(labsFolder(), file), fast: true }))
  const byFile = (a: { file?: string | undefined }, b: { file?: string | undefined }): number => ((a.file ?? '') < (b.file ?? '') ? -1 : 1)
  expect(rows.sort(byFile)).toEqual(labs.sort(byFile))
})

/** Extracts command and answer lines by the first version's rule, which recognised only unindented lab blocks. */
function plainSteps(text: string): readonly string[] {
  const blocks = [...text.matchAll(/^```lab(?: (?!challenge)[^\n]*)?\n([\s\S]*?)^```$/gm)].map(([, body = '']) => body.split('\n'))
  return blocks.flat().filter((line) => line !== '' && !line.startsWith('> #'))
}

test('every bundled lab parses to the steps in its text, each once and in order', () => {
  expect(bundledLabs.length).toBeGreaterThan(50)
  for (const { file, text, lab } of bundledLabs) {
    const byLine = new Map(
      lab.runs.flatMap(({ parts }) =>
        parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map((step) => [step.line, step] as const) : [])),
      ),
    )
    const steps = [...byLine.entries()]
      .sort(([a], [b]) => a - b)
      .flatMap(([line, { expected }]) => [text.split('\n')[line - 1], ...expected])
    expect(steps, file).toEqual(plainSteps(text))
  }
})

test('no step expects a failure after a timed sleep: on a slow machine the node could wake before the timeout', () => {
  const blocks = bundledLabs.flatMap(({ file, lab }) =>
    lab.runs.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === 'lab' ? [{ file, part }] : []))),
  )
  const risky = blocks.flatMap(({ file, part: { steps } }) => {
    const sleep = steps.findIndex(({ command }) => /\bsleep .*for=/.test(command.text))
    const silent = steps.filter(({ expected }, at) => sleep >= 0 && at > sleep && expected.some((line) => /\b(?:unknown|fail) /.test(line)))
    return silent.map(({ line }) => `${relative(labsFolder(), file)}:${line}`)
  })
  expect(risky).toEqual([])
  expect(blocks.some(({ part }) => part.steps.some(({ command }) => /\bsleep .*for=/.test(command.text)))).toBe(true)
})

test('a background command that a later block awaits has timeout=10m, to allow for reading time', () => {
  const open = bundledLabs.flatMap(({ file, lab }) =>
    lab.runs.flatMap(({ parts }) =>
      parts.flatMap((part, at) => {
        const isAwait = ({ command }: LabStep): boolean => command.name === 'await'
        const next = parts.slice(at + 1).find(({ kind }) => kind === 'lab')
        const awaited = next?.kind === 'lab' && next.steps.some(isAwait)
        if (part.kind !== 'lab' || !awaited) return []
        const left = part.steps.slice(part.steps.findLastIndex(isAwait) + 1).filter(({ command }) => command.background === true)
        return left.map(({ command, line }) => ({ place: `${relative(labsFolder(), file)}:${line}`, text: command.text }))
      }),
    ),
  )
  expect(open.length).toBeGreaterThan(0)
  expect(open.filter(({ text }) => !text.includes('timeout=10m'))).toEqual([])
})

test("every lesson's checks are summarized by a sentence that fits one 80-column row", () => {
  const lessons = bundledLabs.filter(({ file }) => !/exercises\/|smoke\.md$/.test(file))
  const rows = lessons.flatMap(({ file, lab }) =>
    lab.runs
      .flatMap(({ parts }) => parts.flatMap((part) => groupSteps(initialSteps(part), false)))
      .filter((group) => group.some(({ command, yours }) => yours !== true && /^(?:expect|always)\b/.test(command)))
      .map(([first]) => ({ where: `${file}:${first?.line}`, says: first?.says ?? '' })),
  )
  expect(rows.length).toBeGreaterThan(500)
  expect(rows.filter(({ says }) => says === '' || says.length > 76).map(({ where }) => where)).toEqual([])
})

describe("in a user's project", () => {
  const project = (files: Readonly<Record<string, string>>): string => {
    const folder = mkdtempSync(join(tmpdir(), 'splitbrain-project-'))
    const before = process.cwd()
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
    process.chdir(folder)
    onTestFinished(() => {
      process.chdir(before)
      rmSync(folder, { recursive: true })
    })
    return folder
  }
  const block = '```lab\n> put a 1\n```\n'

  test('a missing folder is reported as missing, even if the package has one of that name', () => {
    project({})
    for (const path of ['labs', 'labs/', './labs', 'labs/.', 'labs//', 'labs/dynamo', 'dynamo/', './dynamo', '/dynamo', 'dynamo/..'])
      expect(() => readLabs({ paths: [path], stdin: null, tags: [] }), path).toThrow(`there is no ${path}`)
    for (const name of ['smoke', 'smoke.md', 'labs/smoke.md', 'dynamo', 'dynamo/cap']) expect(resolveLabPath(name)).toContain(labsFolder())
  })

  test("a lab missing from the project's labs folder does not fall back to the bundled one", () => {
    project({ 'labs/mine.md': '' })
    expect(resolveLabPath('labs/smoke.md')).toBe('labs/smoke.md')
  })

  test('anything that looks like a lab but will not run gets a note, if nothing collects warnings', () => {
    const folder = project({
      'labs/a.md': `---\n"mode": raft\n---\n${block}\n    \`\`\`lab\n    > put b 1\n    \`\`\`\n`,
      'labs/b.md': `---\nmdoe: raft\n---\n${block}`,
      'labs/guide.md': `\`\`\`\`md\n${block}\`\`\`\`\n`,
    })
    symlinkSync('gone.md', join(folder, 'labs/c.md'))
    const notes: string[] = []
    const labs = readLabs({ paths: ['labs'], stdin: null, tags: [], note: (text) => notes.push(text) })
    expect(labs.map(({ file }) => file)).toEqual(['labs/a.md'])
    expect(notes.map((note) => note.split(': ')[0])).toEqual(['labs/b.md:4', 'labs/c.md', 'labs/a.md:8'])
  })
})

test('no bundled lab compares with a literal in a way that cannot fail', async () => {
  const found: string[] = []
  let compared = 0
  for (const { file, lab, protocols } of bundledLabs)
    for (const { mode: name, parts } of lab.runs) {
      const mode = protocols?.find((each) => each.name === name) ?? (await loadMode(name))
      const commands = parts.flatMap((part) =>
        part.kind === 'lab' ? part.steps.flatMap(({ command }) => withNestedCommands(command)) : [],
      )
      const variables = commands.flatMap((command) => (command.name === 'let' ? [command.variable] : []))
      for (const command of commands) {
        if (command.name !== 'expect' && command.name !== 'always') continue
        const { claim, not } = command.expectation
        if (claim.kind !== 'comparison' || claim.operand.kind === 'variable') continue
        compared++
        // An ordering holds only for a number, so a number stands in for the observed value.
        const observed = claim.op === '=' || claim.op === '!=' ? [] : [1]
        const wanted = claim.operand.kind === 'text' ? claim.operand.text : null
        if (whyConstant(claim, { mode, not, variables, wanted, observed }) !== null) found.push(`${file}: ${command.text}`)
      }
    }
  expect(compared).toBeGreaterThan(100)
  expect(found).toEqual([])
})
