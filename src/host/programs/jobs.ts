/** Entry point of a node process in jobs mode. */
import { jobs } from '../../modes/jobs/jobs.ts'
import { runNode } from '../main.ts'

runNode(jobs)
