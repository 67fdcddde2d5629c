/** `splitbrain clocks [RUN] A B`: which of two events of a recorded run happened before the other; `--shiviz FILE` writes them all for ShiViz. */
import { join, relative } from 'node:path'
import { EnvironmentFailure, messageOf } from '../../host/failure.ts'
import { replaceFile } from '../../host/whole-file.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { readEventName } from '../../machine/event-names.ts'
import { exit } from '../../report/outcome.ts'
import { readJsonLines } from '../../report/recording/json-lines.ts'
import { SHIVIZ_LINES, shivizLog } from '../../report/shiviz.ts'
import { eventIn } from '../../stream/event-shape.ts'
import { EventBook, type Happening } from '../../stream/happenings.ts'
import { tellOrder } from '../../stream/order-words.ts'
import { toType } from '../../to-type.ts'
import { type Context, line, room } from '../context.ts'

/** A browser draws no more in a bearable time. */
const MOST_DRAWN = 10_000

export async function clocksCommand(context: Context, words: readonly string[], { shiviz }: { readonly shiviz?: string }): Promise<number> {
  const events = words.filter((word) => readEventName(word) !== null)
  const [run = 'latest', ...more] = words.filter((word) => !events.includes(word))
  const [first, second] = events
  const asks = events.length === 2 && more.length === 0
  if (more.length > 0 || (!asks && (events.length > 0 || shiviz === undefined)))
    throw new UsageError(
      `clocks takes two events, or a file for ShiViz: ${toType('splitbrain clocks latest n1:42 n3:7')}, ${toType('splitbrain clocks latest --shiviz run.log')}`,
    )
  const folder = await room(context, 'findRun')(run)
  const book = await bookOf(join(folder, 'events.jsonl'), asks ? Number.POSITIVE_INFINITY : MOST_DRAWN)
  if (first !== undefined && second !== undefined)
    line(context.stdout, tellOrder(eventOf(book, first, folder), eventOf(book, second, folder), book.all()).text)
  if (shiviz === undefined) return exit.passed
  const all = book.all()
  if (all.length === 0) throw new UsageError(`${folder} holds no event with a name: an older version recorded it`)
  try {
    replaceFile(shiviz, shivizLog(all))
  } catch (error) {
    throw new EnvironmentFailure(`${shiviz} cannot be written: ${messageOf(error)}`, error)
  }
  const newest = all.length === MOST_DRAWN ? ', the newest' : ''
  line(context.stdout, `wrote ${relative('', shiviz)}: ${all.length} events${newest}`)
  line(context.stdout, 'Upload it in ShiViz. If you paste it instead, the log parsing regular expression is:')
  line(context.stdout, SHIVIZ_LINES)
  return exit.passed
}

async function bookOf(path: string, most: number): Promise<EventBook> {
  const book = new EventBook(most)
  for await (const fields of readJsonLines(path, { lines: 0 })) {
    const event = eventIn(fields)
    if (event !== null) book.hear(event)
  }
  return book
}

function eventOf(book: EventBook, name: string, folder: string): Happening {
  const found = book.find(name)
  if (found === null)
    throw new UsageError(`${folder} has no event ${name}; the messages view of ${toType('splitbrain replay')} shows the names`)
  return found
}
