/** Entry point of a node process in jobs mode. */

import { runNode } from '../../runtime/process/run-node.ts'
import { jobs } from './mode.ts'

runNode(jobs)
