/** The picture of Borg mode: the master above the racks, the tasks on their machines, and where the tasks of a silent machine went. */
import type { Id, Picture, PictureArrow, PictureItem, PictureNode, PicturePanel, World } from 'splitbrain/protocol'
import { activeAssignments, machinesWith, pendingQueue } from './cell-state.ts'
import { masterOf, type RunningTask, runningTasks, runningTwice } from './inspection.ts'
import { config, jobOf, MASTER, plural, rackOf, totalCores } from './messages.ts'
import { countOf } from './view.ts'

const MAX_ARROWS = 4
/** The machines share this number of items, which keeps the picture of a large cell small. */
const MAX_TASKS = 512

type Move = { task: string; from: Id; to: Id }

/** Returns the running tasks that replace those of machines which the master still counts as down. */
function movesOf(world: World, running: readonly RunningTask[]): Move[] {
  const down = machinesWith(masterOf(world), 'down')
  const abandoned = world
    .events('abandoned')
    .map(({ task, attempt, machine }) => ({ task, attempt: Number(attempt), machine: String(machine) }))
    .sort((a, b) => b.attempt - a.attempt)
  return running.flatMap(({ task, attempt, machine }) => {
    const last = abandoned.find((event) => event.task === task)
    return last !== undefined && last.attempt < attempt && down.includes(last.machine) ? [{ task, from: last.machine, to: machine }] : []
  })
}

/** Returns one arrow for each pair of machines. Several labels would cover each other, so only a single move has one. */
function moveArrows(moves: readonly Move[]): PictureArrow[] {
  const pairs = new Map(moves.map((move) => [`${move.from} ${move.to}`, move]))
  return [...pairs.values()].slice(0, MAX_ARROWS).map(({ task, from, to }) => ({ from, to, label: moves.length === 1 ? task : '' }))
}

function machineNodes(world: World, running: readonly RunningTask[], moves: readonly Move[]): [Id, PictureNode][] {
  const cell = masterOf(world)
  const twice = runningTwice(running)
  const assigned = activeAssignments(cell)
  const itemOf = ({ task }: RunningTask): PictureItem => {
    if (twice.has(task)) return { text: task, style: 'bad' }
    const colour = cell.disk.jobs.findIndex(({ name }) => name === jobOf(task))
    return { text: task, colour, style: moves.some((move) => move.task === task) ? 'strong' : undefined }
  }
  return world.nodes.map((id) => {
    const own = running.filter(({ machine }) => machine === id)
    const absent = assigned.filter(({ machine, task }) => machine === id && !own.some((other) => other.task === task))
    const holds = [...own.map(itemOf), ...absent.map(({ task }): PictureItem => ({ text: task, style: 'dim', tentative: true }))]
    const isDown = cell.memory.machines[id]?.status === 'down'
    const rack = rackOf(world, id)
    const node: PictureNode = {
      label: isDown ? 'silent' : `rack ${rack}`,
      style: isDown ? 'warn' : 'dim',
      holds: holds.slice(0, Math.ceil(MAX_TASKS / world.nodes.length)),
      commands: { [`Kill rack ${rack}`]: `kill rack(${rack})`, ...(isDown && { 'Abandon its tasks': `abandon ${id}` }) },
    }
    return [id, node]
  })
}

function jobPanel(world: World, running: readonly RunningTask[]): PicturePanel {
  const cell = masterOf(world)
  const pending = pendingQueue(cell)
  const rows = cell.disk.jobs.map(({ name, tasks, cores, priority }, colour) => {
    const items: PictureItem[] = [{ text: `${countOf(running, name)} of ${tasks} run`, colour }]
    if (countOf(pending, name) > 0) items.push({ text: `${countOf(pending, name)} pending`, tentative: true })
    return { label: name, items, note: `${priority}, ${plural(cores, 'core')} each` }
  })
  return { title: `Jobs use ${totalCores(running)} of ${plural(world.nodes.length * config(world).cores, 'core')}`, rows }
}

function captionOf(world: World, running: readonly RunningTask[], moves: readonly Move[]): string {
  const cell = masterOf(world)
  const [twin] = runningTwice(running)
  const hosts = running.filter(({ task }) => task === twin).map(({ machine }) => machine)
  const dead = world.all().flatMap(({ id, up }) => (up ? [] : [id]))
  const lost = activeAssignments(cell).filter(({ machine }) => dead.includes(machine))
  const pending = pendingQueue(cell)
  const victims = new Set(world.events('preempted').map(({ task }) => task))
  const preempted = pending.filter(({ task }) => victims.has(task))
  if (!cell.up) return `The master is not running. The machines run ${plural(running.length, 'task')}, and none can be replaced.`
  if (twin !== undefined) return `The master replaced a task that had not stopped: ${twin} runs on ${hosts[0]} and ${hosts[1]}.`
  if (lost.length > 0) return `The master has yet to replace ${plural(lost.length, 'task')} lost in a machine failure.`
  if (preempted.length > 0) return `A higher priority has preempted ${plural(preempted.length, 'task')}, now back in the pending queue.`
  if (pending.length > 0) return `The master has not yet found a machine for ${plural(pending.length, 'task')}.`
  if (moves.length > 0) return `The master has rescheduled ${plural(moves.length, 'task')} from machines that no longer answer.`
  if (cell.disk.jobs.length === 0) return 'There is no job yet. The master polls the machines of its cell.'
  return `The master has placed ${plural(activeAssignments(cell).length, 'task')} on the machines of its cell.`
}

export function picture(world: World): Picture {
  const cell = masterOf(world)
  const running = runningTasks(world)
  const moves = movesOf(world, running)
  const racks = [...new Set(world.nodes.map((id) => rackOf(world, id)))]
  const masterNode: PictureNode = {
    label: `master, ${pendingQueue(cell).length} pending`,
    commands: { 'Submit a job': `submit job${cell.disk.revision + cell.disk.jobs.length} tasks=3`, 'List the jobs': 'jobs' },
  }
  return {
    caption: captionOf(world, running, moves),
    tiers: [
      { name: '', members: [MASTER] },
      { name: 'machines', members: world.nodes },
    ],
    groups: racks.map((rack) => ({ name: `rack ${rack}`, members: world.nodes.filter((id) => rackOf(world, id) === rack) })),
    links: ['c0', 'load', ...world.nodes].map((id) => [MASTER, id]),
    arrows: moveArrows(moves),
    nodes: { [MASTER]: masterNode, ...Object.fromEntries(machineNodes(world, running, moves)) },
    panels: [jobPanel(world, running)],
  }
}
