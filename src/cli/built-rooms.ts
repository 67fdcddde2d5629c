/** Implements `CliModules` with dynamic imports. Each import path is a literal, so that the bundler puts it in a chunk of its own. */

import { UsageError } from '../lab/usage-error.ts'
import { compareIds, isNode } from '../machine/ids.ts'
import type { CliModules } from './rooms.ts'
import { unknownWordMessage } from './suggest.ts'

export const lazyModules: Partial<CliModules> = {
  modes: async () => [...(await import('../modes/registry.ts')).modes.values()],
  openLab: async ({ mode, nodes, seed, settings, baseDir, resume }) => {
    const { openLabFor } = await import('../lab/open.ts')
    return openLabFor({
      mode,
      settings,
      ...(baseDir === undefined ? {} : { baseDir }),
      ...(resume === undefined ? {} : { resume }),
      ...(nodes === null ? {} : { nodes }),
      ...(seed === null ? {} : { seed: Number(seed) }),
    })
  },
  earlierCluster: async (run, baseDir) => {
    const { mode, members } = await (await import('../lab/resume/recorded-run.ts')).loadRecordedRun(baseDir, run)
    return { mode, servers: [...members].flatMap(([id, { left }]) => (left || !isNode(id) ? [] : [id])).sort(compareIds) }
  },
  runLabs: async (request, report, signal) => (await import('../lab/suites/run-labs.ts')).runLabs(request, report, signal),
  listLabs: async (request) => {
    const { readLabs } = await import('../lab/suites/lab-files.ts')
    return readLabs(request).map(({ file, lab }) => ({
      file,
      title: lab.title,
      modes: lab.runs.map((run) => run.mode),
      tags: lab.tags,
      nodes: lab.runs[0]?.nodes ?? 0,
      steps: (lab.runs[0]?.parts ?? []).reduce((sum, part) => sum + (part.kind === 'lab' ? part.steps.length : 0), 0),
    }))
  },
  findRun: async (run) => (await import('../report/find-run.ts')).findRun(process.cwd(), run),
  writePage: async (folder, file) => (await import('../report/page/write.ts')).writePage(folder, file),
  indexPage: async (run, pages) => (await import('../report/page/index-page.ts')).indexPage(run, pages),
  markLabs: async (...all) => (await import('../lab/marking/mark-labs.ts')).markLabs(...all),
  blankLab: async (key) => {
    const [{ readAnswerKey: readKey }, { makeHandout: blankOf }] = await Promise.all([
      import('../lab/marking/key.ts'),
      import('../lab/marking/blank.ts'),
    ])
    return blankOf(readKey(key).source.text)
  },
  models: async () => [...(await import('../check/models.ts')).historyFileModels.keys()],
  checkHistory: async (history, model) => {
    const [{ checkInSubprocess: checkInChild }, { findHistory }] = await Promise.all([
      import('../check/in-child.ts'),
      import('../report/find-history.ts'),
    ])
    return checkInChild(typeof history === 'string' ? findHistory(process.cwd(), history) : history, model)
  },
  simulate: async ({ mode: name, bug, jobs, ...request }, print, onReport) => {
    const [{ findMode, modes }, { runSimCommand }] = await Promise.all([import('../modes/registry.ts'), import('../sim/command.ts')])
    const mode = findMode(name)
    if (mode === null) throw new UsageError(unknownWordMessage('mode', name, [...modes.keys()]))
    return runSimCommand({
      ...request,
      mode,
      print,
      ...(bug === 'none' ? {} : { bug }),
      ...(jobs === null ? {} : { jobs }),
      ...(onReport === undefined ? {} : { onReport }),
    })
  },
  playTranscript: async (file, print) => (await import('../sim/transcript/show-played.ts')).runTranscriptCommand(file, print),
  bench: async (names, print) => (await import('../bench/bench.ts')).runBench(names, print),
}
