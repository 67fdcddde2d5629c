/** Runs labs in a fresh simulated thread and in one that has run other labs, and compares the two runs. */
import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished } from 'vitest'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { runLabs } from '../../../src/runner/run-labs.ts'
import { bundlePath } from '../../../src/util/io/bundle-paths.ts'
import { freshFolder } from '../built-cli-runner.ts'

export const SIMULATED_MODES = modeTable.filter(({ kind }) => kind !== 'external').map(({ name }) => name)

const newThread = () => new Worker(bundlePath('simulated.js'), { execArgv: [] })

function runIn(thread, job) {
  return new Promise((resolve, reject) => {
    thread.removeAllListeners('message').removeAllListeners('error').on('error', reject)
    thread.on('message', (message) => message.type !== 'event' && resolve(message))
    thread.postMessage(job)
  })
}

function factsOf(end) {
  if (end.type === 'stopped') return { why: end.why }
  const { folder, earlier = [], simulated } = end.value.result
  const folders = folder === null ? [] : [...earlier, folder]
  const digestOf = (file) => {
    const texts = folders.map((path) => readFileSync(join(path, file), 'utf8'))
    const text = folders.reduce((rest, path) => rest.replaceAll(basename(path), ''), texts.join(''))
    return createHash('sha256').update(text).digest('hex')
  }
  return { hash: simulated.hash, history: digestOf('history.jsonl'), events: digestOf('events.jsonl') }
}

/** Expects the same hash, history and events from both threads. Returns the mode of each run that was compared in a used thread. */
export async function compareWithFreshThreads(files) {
  let used = newThread()
  let isUsed = false
  onTestFinished(() => used.terminate())
  const modes = []
  const runSimulated = async (lab, timing) => {
    const job = { lab, timing, patience: 1 }
    const fresh = newThread()
    const [expected, actual] = await Promise.all([runIn(fresh, job), runIn(used, job)]).finally(() => fresh.terminate())
    expect.soft(factsOf(actual), `${lab.source.file} in ${lab.labRun.mode}`).toEqual(factsOf(expected))
    if (isUsed) modes.push(lab.labRun.mode)
    isUsed = actual.isReusable === true
    if (!isUsed) {
      await used.terminate()
      used = newThread()
    }
    return expected.type === 'done' ? expected.value : expected
  }
  const once = { stdin: null, tags: [], jobs: 1, repeat: 1, untilFail: false, bail: false, patience: 1, seed: null, update: false }
  for (const file of files) {
    const baseDir = freshFolder()
    const request = { ...once, paths: [file], baseDir, holdFolders: true, simulated: true, runSimulated }
    await runLabs(request, () => {}, new AbortController().signal)
    rmSync(baseDir, { recursive: true })
  }
  return modes
}
