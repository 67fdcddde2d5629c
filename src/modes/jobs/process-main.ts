/** Entry point of a node process in jobs mode. */
import { runNode } from '../../runtime/process/run-node.ts'
import { jobs } from './mode.ts'

// The task runner is loaded lazily: few nodes need it, and its worker threads are slow to load.
runNode(jobs, async (...args) => new (await import('./task-runner/worker-io-handler.ts')).HostTaskHandler(...args))
