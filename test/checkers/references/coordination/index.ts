import type { Catalog } from '../reference.ts'
import { ELEMENTS } from './elements.ts'
import { JOBS } from './jobs.ts'
import { LOCKS } from './locks.ts'
import { MESSAGES } from './messages.ts'

const LAB_AND_FILE = { locks: LOCKS, queue: [ELEMENTS, ...JOBS], 'at-least-once': [MESSAGES] }

export const COORDINATION: Catalog = { lab: LAB_AND_FILE, file: LAB_AND_FILE }
