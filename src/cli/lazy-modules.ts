/** Loads the implementations of the CLI's commands on demand. Each import path is a literal, so the bundler gives it its own chunk. */

import type { Course } from '../lab/injected-services.ts'
import { UsageError } from '../lab/usage-error.ts'
import { modeNames, needsLoading } from '../modes/on-demand-modes.ts'
import { compareIds, isNode } from '../protocol/endpoint-ids.ts'
import type { Mode } from '../protocol/mode.ts'
import type { CliModules } from './module-interfaces.ts'
import { unknownWordMessage } from './spelling-suggestions.ts'

async function loadCourse(): Promise<Course> {
  return (await import('../course/bundled-course.ts')).bundledCourse
}

async function modeFromFlag(name: string): Promise<Mode> {
  const [{ loadMode }, { modes }] = await Promise.all([import('../modes/load-mode.ts'), import('../modes/registry.ts')])
  if (!needsLoading(name) && !modes.has(name)) throw new UsageError(unknownWordMessage('mode', name, modeNames(modes.values())))
  return loadMode(name)
}

export const lazyModules: Partial<CliModules> = {
  loadMode: modeFromFlag,
  modes: async () => [...(await import('../modes/registry.ts')).modes.values()],
  openLab: async ({ mode, nodes, seed, settings, baseDir, resume }) => {
    if (!needsLoading(mode)) await (await import('../lab/run/early-start.ts')).prepareMachineRun()
    const { openLabFor } = await import('../lab/open-lab.ts')
    return openLabFor({
      mode,
      settings,
      course: await loadCourse(),
      ...(baseDir === undefined ? {} : { baseDir }),
      ...(resume === undefined ? {} : { resume }),
      ...(nodes === null ? {} : { nodes }),
      ...(seed === null ? {} : { seed: Number(seed) }),
    })
  },
  earlierCluster: async (run, baseDir, mode) => {
    const { loadRecordedRun, modeToResume } = await import('../lab/resume/recorded-run-loader.ts')
    const recorded = await loadRecordedRun(baseDir, run)
    const { members } = recorded
    return {
      mode: mode ?? modeToResume(recorded),
      servers: [...members].flatMap(([id, { left }]) => (left || !isNode(id) ? [] : [id])).sort(compareIds),
    }
  },
  runLabs: async (request, report, signal) =>
    (await import('../lab/suites/run-labs.ts')).runLabs({ ...request, course: await loadCourse() }, report, signal),
  listLabs: async (request) => {
    const { loadLabs } = await import('../lab/suites/lab-loader.ts')
    return (await loadLabs(request)).map(({ file, lab }) => ({
      file,
      title: lab.title,
      modes: lab.runs.map((run) => run.mode),
      tags: lab.tags,
      nodes: lab.runs[0]?.nodes ?? 0,
      steps: (lab.runs[0]?.parts ?? []).reduce((sum, part) => sum + (part.kind === 'lab' ? part.steps.length : 0), 0),
    }))
  },
  findRun: async (run) => (await import('../report/run-lookup.ts')).findRun(process.cwd(), run),
  writePage: async (folder, file) => (await import('../report/page/page-writer.ts')).writePage(folder, file),
  indexPage: async (run, pages) => (await import('../report/page/index-page.ts')).indexPage(run, pages),
  markLabs: async (request, ...rest) => {
    const exercise = (await import('../course/exercise-lookup.ts')).findExercise(request.key)
    if (exercise === null) return (await import('../course/marking/mark-labs.ts')).markLabs(request, ...rest)
    return (await import('../course/marking/programs/mark-programs.ts')).markPrograms(exercise, request, ...rest)
  },
  blankLab: async (key) => {
    const [{ readAnswerKey: readKey }, { makeHandout: blankOf }] = await Promise.all([
      import('../course/marking/answer-key.ts'),
      import('../course/marking/handout.ts'),
    ])
    return blankOf(readKey(key).source.text)
  },
  models: async () => (await import('../checkers/history-files/checkers-by-model.ts')).historyModelNames,
  checkHistory: async (history, model, options) => {
    const [{ checkInSubprocess: checkInChild }, { findHistory }] = await Promise.all([
      import('../checkers/history-files/check-in-subprocess.ts'),
      import('../report/history-lookup.ts'),
    ])
    return checkInChild(typeof history === 'string' ? findHistory(process.cwd(), history) : history, model, options)
  },
  simulate: async ({ mode: name, bug, jobs, out, ...request }, print, onReport) => {
    const { checkOutFolder, saveRun } = await import('../report/recording/simulated-run-writer.ts')
    if (out !== undefined) checkOutFolder(out)
    const [mode, { runSimCommand }] = await Promise.all([modeFromFlag(name), import('../sim/cli/sim-command.ts')])
    return runSimCommand({
      ...request,
      ...(out !== undefined && { out: { folder: out, save: (run) => saveRun(out, run) } }),
      mode,
      print,
      ...(bug === 'none' ? {} : { bug }),
      ...(jobs === null ? {} : { jobs }),
      ...(onReport === undefined ? {} : { onReport }),
    })
  },
  playTranscript: async (file, print) => (await import('../sim/cli/transcript-command.ts')).runTranscriptCommand(file, print),
  bench: async (names, print) => (await import('../bench/bench-command.ts')).runBench(names, print),
}
