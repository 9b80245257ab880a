# Uses Open OnDemand's Slurm adapter as its dashboard does. The argument is a checkout of ood_core.
$LOAD_PATH.unshift File.join(ARGV[0], "lib")
# These gems serve other adapters and access lists.
module Kernel
  alias original_require require
  def require(name)
    name.start_with?("fog/", "ood_support") ? true : original_require(name)
  end
end
require "pathname"
require "open3"
require "stringio"
require "ood_core"

adapter = OodCore::Job::Factory.build(adapter: "slurm", cluster: "surestate", id: "surestate")
script = OodCore::Job::Script.new(
  content: "#!/bin/sh\nsleep 600", job_name: "my desktop", queue_name: "debug", wall_time: 600,
  workdir: Dir.pwd, submit_as_hold: true, email_on_started: true, native: ["--mem", "300M"]
)
id = adapter.submit(script)
puts adapter.status(id)
adapter.release(id)
sleep 0.2 until adapter.status(id).running?

job = adapter.info_where_owner("alice").find { |one| one.id == id }
puts [job.job_name, job.job_owner, job.accounting_id, job.queue_name, job.wallclock_limit, job.procs].join("|")
puts [job.allocated_nodes.size, job.total_memory >> 20].join("|")
puts adapter.queues.map { |queue| "#{queue.name}:#{queue.tres['cpu']}" }.join("|")
puts adapter.accounts.map { |account| "#{account.name}:#{account.qos.join}" }.join("|")
puts [adapter.cluster_info.active_nodes, adapter.cluster_info.total_nodes, adapter.nodes.map(&:name)].join("|")

adapter.delete(id)
sleep 0.2 until adapter.status(id).completed?
past = adapter.info_historic(opts: { job_ids: [id] }).first
puts [past.status, past.native[:req_mem]].join("|")
puts adapter.info("999999").status
