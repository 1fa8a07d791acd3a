#!/bin/sh
# tests/harness/with_slurm.sh COMMAND... - run COMMAND beside a real Slurm with the nodes n1 and n2. Needs root.
# With slurm-wlm and iproute2, this tests campaigns: ENGINE=slurm tests/harness/with_slurm.sh tests/host/campaign.sh
set -eu

# In these namespaces, Slurm has only loopback, and its daemons and files end with this script.
[ $$ = 1 ] || exec setpriv --pdeathsig KILL unshare --net --uts --pid --mount-proc --kill-child "$0" "$@"
trap 'exit 130' INT TERM
ip link set lo up
ip address add 127.0.0.2/8 dev lo # getaddrinfo() finds no IPv4 address on a host that has only 127.0.0.1
hostname localhost
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/munge
export SLURM_CONF=/run/slurm.conf PATH="$PATH:/usr/sbin"

cat >$SLURM_CONF <<END
ClusterName=ringside
SlurmctldHost=localhost
SlurmUser=root
StateSaveLocation=/run/state
SlurmdSpoolDir=/run/%n
SlurmdPidFile=/run/%n.pid
SlurmctldLogFile=/run/slurmctld.log
SlurmdLogFile=/run/%n.log
AuthInfo=cred_expire=5 # a requeued task waits this long
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdTimeout=20
ProctrackType=proctrack/linuxproc
SlurmdParameters=config_overrides
MpiDefault=none
NodeName=n1 NodeHostname=localhost Port=7001 CPUs=1
NodeName=n2 NodeHostname=localhost Port=7002 CPUs=1
PartitionName=all Nodes=n1,n2 Default=YES
END
echo CgroupPlugin=cgroup/v1 >/run/cgroup.conf # version 2 needs systemd

mungekey --keyfile /run/key
munged --key-file /run/key --log-file /run/munge.log --seed-file /run/seed
slurmctld
slurmd -N n1
slurmd -N n2
"$@"
