/** What the screen and the prompt show: the view, the command `writes`, the subjects of `expect`, the status line and the event texts. */
import type { Definition, EmittedEvent, Line, Observed, Span, World } from 'splitbrain/protocol'
import { applyUpdate, chooseHour, copyCalendar, hourOf, replay } from './calendar.ts'
import { type Calendar, PRIMARY, plural, type Write } from './messages.ts'
import { replica } from './replica.ts'
import { csnOf, type Log, type state } from './write-log.ts'

export type Server = Observed<typeof state>

/** The widths of the view's two columns. With the replica's name they fill a screen of 76 columns. */
const LOG_COLUMNS = 34
const CALENDAR_COLUMNS = 37
const QUERY_WRITES = 40

const serverOf = (world: World, id: string): Server | undefined => world.all(replica).find((server) => server.id === id)
const widthOf = (spans: readonly Span[]): number => spans.reduce((sum, { text }) => sum + text.length, 0)

/** A replica that is down has no views in memory, so they are computed from its disk. */
export function viewsOf({ up, disk, memory }: Server): { committedView: Calendar; fullView: Calendar } {
  if (up) return memory
  const committedView = replay(disk.checkpoint.calendar, disk.committed)
  return { committedView, fullView: replay(committedView, disk.tentative) }
}

/** Returns the writes of a log in order, each with the hour that it gets there. */
export function outcomesOf({ checkpoint, committed, tentative }: Log): { write: Write; hour: number | null }[] {
  const calendar = copyCalendar(checkpoint.calendar)
  return [...committed, ...tentative].map((write) => {
    const hour = chooseHour(calendar, write)
    applyUpdate(calendar, write, hour)
    return { write, hour }
  })
}

/** The end of a replica's log, padded to the column's width. A number before it counts the writes that do not fit. */
function logSpans({ disk }: Server): Span[] {
  const label = ({ title, hours }: Write): string => `${hours.length === 0 ? '-' : ''}${title} `
  const spans = [
    ...disk.committed.slice(-LOG_COLUMNS).map((write): Span => ({ text: `●${label(write)}`, style: 'good' })),
    ...disk.tentative.slice(-LOG_COLUMNS).map((write): Span => ({ text: `○${label(write)}`, style: 'warn' })),
  ]
  const hidden = (): string => {
    const count = csnOf(disk) + disk.tentative.length - spans.length
    return count > 0 ? `+${count} ` : ''
  }
  while (hidden().length + widthOf(spans) > LOG_COLUMNS) spans.shift()
  const padding = ' '.repeat(LOG_COLUMNS - hidden().length - widthOf(spans))
  return [{ text: hidden(), style: 'dim' }, ...spans, { text: padding, style: 'dim' }]
}

function calendarSpans(server: Server): Span[] {
  const { committedView, fullView } = viewsOf(server)
  const stable = new Set(committedView.bookings.map(({ write }) => write))
  const spans = [
    ...fullView.bookings.map(({ hour, title, write }): Span => {
      return stable.has(write) ? { text: ` ${hour}●${title}`, style: 'good' } : { text: ` ${hour}○${title}`, style: 'warn' }
    }),
    ...fullView.rejected.map((title): Span => ({ text: ` ×${title}`, style: 'bad' })),
  ]
  if (widthOf(spans) <= CALENDAR_COLUMNS) return spans
  while (widthOf(spans) > CALENDAR_COLUMNS - 2) spans.pop()
  return [...spans, { text: ' …', style: 'dim' }]
}

export function view(world: World): Line[] {
  const header = `    ${'log: ● committed ○ tentative'.padEnd(LOG_COLUMNS)}│ calendar: × rejected`
  const lines = world.all(replica).map((server): Line => {
    const name: Span = { text: server.id.padEnd(4), style: server.up ? 'strong' : 'dim' }
    return [name, ...logSpans(server), '│', ...calendarSpans(server)]
  })
  return [[{ text: header, style: 'dim' }], ...lines]
}

export const queries: NonNullable<Definition['queries']> = {
  writes: {
    help: `lists the last ${QUERY_WRITES} writes in a replica's log, each with the outcome that it has there`,
    args: { replica: 'node' },
    examples: ['writes n2'],
    run(world, args) {
      const disk = serverOf(world, args.replica)?.disk
      if (disk === undefined) return { error: `${args.replica} is not a replica. Name one, such as n2` }
      const lines = outcomesOf(disk).map(({ write, hour }, at) => {
        const status = at < disk.committed.length ? `commit ${disk.checkpoint.csn + at + 1}` : 'tentative'
        const { server, title, hours } = write
        return `${status} from ${server}: ${hours.length === 0 ? `cancel ${title}` : `book ${title} ${hours.join(' ')} -> ${hour ?? 'rejected'}`}`
      })
      return lines.length === 0 ? ['(empty)'] : lines.slice(-QUERY_WRITES)
    },
  },
}

export const subjects: NonNullable<Definition['subjects']> = {
  slot: {
    help: "the hour of a meeting in a replica's calendar, including tentative writes",
    args: ['TITLE', 'S'],
    read(world, title = '', id = '') {
      const server = serverOf(world, id)
      return server === undefined ? null : hourOf(viewsOf(server).fullView, title)
    },
  },
}

export const summary: NonNullable<Definition['summary']> = (rows) => {
  const highest = (column: string): number => Math.max(0, ...rows.map(({ row }) => Number(row[column] ?? 0)))
  const facts = { committed: highest('committed'), tentative: highest('tentative') }
  return rows.find(({ id }) => id === PRIMARY)?.up ? { facts } : { facts, degraded: 'the primary is down, so nothing commits' }
}

export function describe(event: EmittedEvent): string | null {
  switch (event.type) {
    case 'rolled-back': {
      const moves = (event.moves as string[]).join(', ')
      return `${event.from} undid ${plural(Number(event.undone), 'write')}${moves === '' ? '' : `: ${moves}`}`
    }
    case 'installed':
      return `${event.from} is far behind, so it copies the state of ${event.sender} at commit ${event.csn}`
    default:
      return null
  }
}
