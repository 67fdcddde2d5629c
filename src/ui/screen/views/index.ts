/** The list of views, in the order of their digits. */
import type { BodyView } from '../types.ts'
import { eventsView } from './events.ts'
import { invariantsView } from './invariants.ts'
import { linksView } from './links.ts'
import { messagesView } from './messages.ts'
import { dataView } from './ring-or-log.ts'

export const views: readonly BodyView[] = [messagesView, linksView, dataView, eventsView, invariantsView]
