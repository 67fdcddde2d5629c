import { jobs } from '../../modes/jobs/jobs.ts'
import { runNode } from '../main.ts'

runNode(jobs)
