/** What the screen and the prompt show: the view, the commands `cell` and `why`, the subjects of `expect`, the status line and events. */
import type { Definition, EmittedEvent, Id, Line, Span, SubjectSpec, World } from 'splitbrain/protocol'
import { borglet } from './borglet.ts'
import { activeAssignments, findJob, machinesWith, pendingQueue } from './cell-state.ts'
import { largestOffer, masterOf, type RunningTask, runningTasks, runningTwice } from './inspection.ts'
import { config, type Job, jobOf, MASTER, plural, rackOf } from './messages.ts'

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz'
const VIEW_COLUMNS = 76
const NAMED_TWINS = 3

/** Gives each job a letter: its initial if that is still free, or else another one. */
function lettersOf(jobs: readonly Job[]): Map<string, string> {
  const letters = new Map<string, string>()
  for (const { name } of jobs) {
    const taken = [...letters.values()]
    letters.set(name, [...name, ...ALPHABET].find((letter) => ALPHABET.includes(letter) && !taken.includes(letter)) ?? '?')
  }
  return letters
}

export const countOf = (tasks: readonly { task: string }[], job: string): number => tasks.filter(({ task }) => jobOf(task) === job).length

/** One line for each rack. A machine shows its cores as it uses them, and after `v0:` as the master has assigned them. */
function rackLines(world: World, running: readonly RunningTask[], letters: Map<string, string>): Line[] {
  const cell = masterOf(world)
  const { cores } = config(world)
  const twice = runningTwice(running)
  const active = activeAssignments(cell)
  const bar = (tasks: readonly { task: string; cores: number; machine: Id }[], id: Id, style: Span['style']): Span[] => {
    const spans = tasks.flatMap(({ task, cores, machine }): Span[] => {
      const text = (letters.get(jobOf(task)) ?? '?').repeat(cores)
      return machine !== id ? [] : [twice.has(task) && style === 'good' ? { text: text.toUpperCase(), style: 'bad' } : { text, style }]
    })
    return [...spans, { text: '·'.repeat(Math.max(0, cores - spans.reduce((sum, { text }) => sum + text.length, 0))), style: 'dim' }]
  }
  const racks: (string | Span)[][][] = []
  for (const { id, up } of world.all(borglet)) {
    const truth = up ? bar(running, id, 'good') : [{ text: '×'.repeat(cores), style: 'bad' } as const]
    const verdict: Span = { text: cell.memory.machines[id]?.status === 'down' ? ' down' : '     ', style: 'warn' }
    const rack = rackOf(world, id) - 1
    racks[rack] ??= []
    racks[rack].push([`  ${id.padEnd(3)} `, ...truth, { text: `  ${MASTER}: `, style: 'dim' }, ...bar(active, id, 'dim'), verdict])
  }
  const machinesPerLine = Math.max(1, Math.floor((VIEW_COLUMNS - 'rack 1'.length) / (2 * cores + 17)))
  return racks.flatMap((machines, rack) =>
    Array.from({ length: Math.ceil(machines.length / machinesPerLine) }, (_, line) => [
      `rack ${rack + 1}`,
      ...machines.slice(line * machinesPerLine, (line + 1) * machinesPerLine).flat(),
    ]),
  )
}

export function view(world: World): Line[] {
  const cell = masterOf(world)
  const running = runningTasks(world)
  const letters = lettersOf(cell.disk.jobs)
  const pending = pendingQueue(cell)
  const twice = [...runningTwice(running)]
  const hosts = (name: string): string => running.flatMap(({ task, machine }) => (task === name ? [machine] : [])).join('+')
  const twins = twice.slice(0, NAMED_TWINS).map((task) => `${task} on ${hosts(task)}`)
  const jobLines = cell.disk.jobs.map(({ name, tasks, cores, priority }): Line => {
    const [count, waiting] = [countOf(running, name), countOf(pending, name)]
    return [
      `${letters.get(name)} ${name.padEnd(12)} ${priority.padEnd(11)} ${`${tasks} × ${plural(cores, 'core')}`.padEnd(14)}`,
      { text: `${count} running`, style: count === tasks ? 'good' : count > tasks ? 'bad' : 'warn' },
      { text: waiting > 0 ? `, ${waiting} pending` : '', style: 'warn' },
    ]
  })
  const alert = (text: string): Line[] => [[{ text, style: 'bad' }]]
  return [
    ...(cell.up ? [] : alert('The master is not running: tasks cannot be scheduled.')),
    ...(twice.length > 0 ? alert(`Running twice: ${twins.join(', ')}${twice.length > NAMED_TWINS ? ', …' : ''}`) : []),
    ...rackLines(world, running, letters),
    ...(jobLines.length > 0 ? jobLines : ['No job yet. Submit one: submit web tasks=3']),
  ]
}

function whyPending(world: World, job: Job): string {
  const cell = masterOf(world)
  const waiting = countOf(pendingQueue(cell), job.name)
  const stranded = activeAssignments(cell).filter(({ machine }) => cell.memory.machines[machine]?.status === 'down')
  if (!cell.up) return 'the master is not running, so no task can be assigned to a machine'
  if (countOf(stranded, job.name) > 0) return `${plural(countOf(stranded, job.name), 'task')} assigned to a machine that is down`
  if (waiting === 0) return `no task of job ${job.name} is pending`
  const offer = largestOffer(world, cell, machinesWith(cell, 'up'), job)
  const reason =
    offer < job.cores
      ? `a task needs ${plural(job.cores, 'core')}, but no machine offers more than ${offer}`
      : 'the master is waiting for a machine to report its tasks'
  return `${waiting} pending: ${reason}`
}

export const queries: NonNullable<Definition['queries']> = {
  cell: { help: 'shows what each machine runs, what the master has assigned to it, and the jobs', run: view },
  why: {
    help: 'says why tasks of a job are pending',
    args: { job: 'text' },
    examples: ['why web'],
    run(world, { job: name }) {
      const job = findJob(masterOf(world), name)
      return job === undefined ? { error: `there is no job ${name}. To list the jobs, type: jobs` } : [whyPending(world, job)]
    },
  },
}

/** A subject that counts tasks: those of one job, or of all jobs if none is named. */
function taskCount(help: string, tasks: (world: World) => readonly { task: string }[]): SubjectSpec {
  return {
    help,
    args: ['JOB?'],
    read(world, job) {
      if (job === undefined) return tasks(world).length
      const count = countOf(tasks(world), job)
      const cell = masterOf(world)
      const isKnown = count > 0 || !cell.up || findJob(cell, job) !== undefined || cell.disk.withdrawn?.includes(job)
      return isKnown ? count : { error: `the master knows no job ${job}. To list the jobs, type: jobs` }
    },
  }
}

export const subjects: NonNullable<Definition['subjects']> = {
  running: taskCount('how many tasks really run; a task on two machines counts twice', runningTasks),
  believed: taskCount('the tasks that the master has assigned to machines', (world) => activeAssignments(masterOf(world))),
  pending: taskCount('the tasks that wait for a machine', (world) => pendingQueue(masterOf(world))),
  twice: taskCount('the tasks that run on several machines', (world) => [...runningTwice(runningTasks(world))].map((task) => ({ task }))),
  preempted: { help: 'how many tasks have been preempted so far', read: (world) => masterOf(world).disk.preemptions },
  ticks: {
    help: 'the work that a task has done since it last started; for a task on two machines, the larger amount',
    args: ['TASK'],
    read(world, name) {
      const counts = runningTasks(world).flatMap(({ task, ticks }) => (task === name ? [ticks] : []))
      return counts.length === 0 ? null : Math.max(...counts)
    },
  },
  host: {
    help: 'the machine to which the master has assigned a task, such as web.0',
    args: ['TASK'],
    selects: true,
    read: (world, name) => activeAssignments(masterOf(world)).find(({ task }) => task === name)?.machine ?? null,
  },
  rack: {
    help: 'the machines of a rack, given by its number or by one of its machines',
    args: ['RACK'],
    selects: true,
    read(world, name = '') {
      const rack = world.nodes.includes(name) ? rackOf(world, name) : Number(name)
      return world.nodes.filter((id) => rackOf(world, id) === rack)
    },
  },
}

export const summary: NonNullable<Definition['summary']> = (rows) => {
  const tasks = rows.flatMap(({ row }) => String(row.tasks ?? '').split(' ')).filter((task) => task !== '')
  const facts = { running: tasks.length, twice: tasks.length - new Set(tasks).size }
  const master = rows.find(({ id }) => id === MASTER)?.row
  if (master?.queued === undefined) return { facts }
  const all = { facts: { ...facts, pending: Number(master.queued) } }
  if (facts.twice > 0) return { ...all, degraded: `${plural(facts.twice, 'task')} running twice` }
  return master.silent === 0 ? all : { ...all, degraded: `the master has no answer from ${plural(Number(master.silent), 'machine')}` }
}

export function describe(event: EmittedEvent): string | null {
  const { from, task, machine } = event
  switch (event.type) {
    case 'started':
      return `${from} starts task ${task}`
    case 'stopped':
      return `${from} stops task ${task}${event.cause === 'lease' ? ', because its lease has expired' : ''}`
    case 'preempted':
      return `${event.by} (${event.byPriority}) preempts ${task} (${event.priority}) on ${machine}`
    case 'declared-down':
      return `${machine} does not answer, so the master declares it down`
    case 'abandoned':
      return `the master abandons task ${task} on ${machine}, where it may still run`
    case 'answered':
      return `${machine} answers the master again`
    default:
      return null
  }
}
