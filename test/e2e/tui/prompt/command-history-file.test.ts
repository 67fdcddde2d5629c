import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, describe, expect, it } from 'vitest'
import { appendCommandHistory, readCommandHistory } from '../../../../src/tui/prompt/command-history-file.ts'
import { MAX_HISTORY } from '../../../../src/tui/prompt/line-editor.ts'
import { stateFolder } from '../../../../src/util/io/state-folder.ts'
import { start } from '../../../start.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-history-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('the state folder', () => {
  it('is under XDG_STATE_HOME, unless that is empty or relative', () => {
    expect(stateFolder({ XDG_STATE_HOME: '/state' })).toBe('/state/splitbrain')
    for (const XDG_STATE_HOME of ['', 'relative']) {
      expect(stateFolder({ XDG_STATE_HOME })).toBe(join(homedir(), '.local/state/splitbrain'))
    }
  })
})

describe('the history file', () => {
  it("keeps another lab's entries, drops repeats, and is accessible only to its owner", () => {
    const file = join(folder, 'deep', 'history')
    expect(readCommandHistory(file)).toEqual([])
    expect(appendCommandHistory(file, ['put a 1', 'put a 1'])).toBe(true)
    expect(appendCommandHistory(file, ['put a 1', 'get a'])).toBe(true)
    expect(readCommandHistory(file)).toEqual(['put a 1', 'get a'])
    expect(statSync(file).mode & 0o777).toBe(0o600)
  })

  it('loses no entries when two labs write concurrently', async () => {
    const file = join(folder, 'shared')
    const program = join(folder, 'writer.mjs')
    const contents = `import { appendCommandHistory } from './src/tui/prompt/command-history-file.ts'
      process.once('message', (name) => {
        for (let at = 0; at < 400; at++) appendCommandHistory(${JSON.stringify(file)}, [name + at])
        process.disconnect()
      })
      process.send('ready')`
    await build({ stdin: { contents, resolveDir: process.cwd() }, bundle: true, platform: 'node', format: 'esm', outfile: program })
    const fork = () => start(process.execPath, [program], { stdio: ['ignore', 'inherit', 'inherit'], ipc: true })
    const labs = [fork(), fork()]
    await Promise.all(labs.map((lab) => once(lab, 'message')))
    const over = labs.map((lab) => once(lab, 'exit'))
    for (const [at, lab] of labs.entries()) lab.send(`put ${at} `)
    await Promise.all(over)
    expect(new Set(readCommandHistory(file)).size).toBe(800)
  })

  it('is bounded', () => {
    const file = join(folder, 'long')
    writeFileSync(file, Array.from({ length: 2 * MAX_HISTORY }, (_, at) => `put k ${at}\n`).join(''))
    appendCommandHistory(file, ['get k'])
    expect(readFileSync(file, 'utf8').trimEnd().split('\n')).toHaveLength(MAX_HISTORY)
    expect(readCommandHistory(file).at(-1)).toBe('get k')
  })

  it('an append to an unwritable path returns false instead of throwing', () => {
    writeFileSync(join(folder, 'file'), '')
    expect(appendCommandHistory(join(folder, 'file', 'history'), ['get k'])).toBe(false)
  })
})
