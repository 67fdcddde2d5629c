/** The list of views, in the order of the number keys that select them. */
import type { BodyView } from '../screen/types.ts'
import { dataView } from './data/stored-state-view.ts'
import { eventsView } from './events-view.ts'
import { invariantsView } from './invariants-view.ts'
import { linksView } from './links-view.ts'
import { messagesView } from './messages/messages-view.ts'

export const views: readonly BodyView[] = [messagesView, linksView, dataView, eventsView, invariantsView]
