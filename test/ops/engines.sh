# Stand-ins for docker, kubectl and systemctl, as far as ops/README.md uses them. A container is a network namespace
# and a folder in boxes/, whose scripts steps.test.ts has made of the files of ops/:
#
#   enter   runs a command with the container's network, variables and folder
#   start   runs the container's own command
#   ready   runs its readiness probe

# Makes the namespace of a container or a machine, and plugs it into the bridge. Usage: plug NAME ADDRESS CABLE
plug() {
	ip netns add "$1"
	ip link add name "$3" type veth peer name eth0 netns "$1"
	ip link set "$3" master hub up
	ip -n "$1" address add "$2/24" dev eth0
	ip -n "$1" link set eth0 up
	ip -n "$1" link set lo up
}

# Repeats a command until it succeeds, for a limited time.
patiently() {
	end=$(($(date +%s) + 90))
	until "$@"; do
		test "$(date +%s)" -lt $end || return 1
		sleep 1
	done
}

start() {
	test ! -e "boxes/$1/log" || return 0
	: > "boxes/$1/log"
	"boxes/$1/start" >> "boxes/$1/log" 2>&1 &
}

# The image is this checkout, so there is nothing to build or to load.
npm() { :; }
kind() { :; }

docker() {
	case "$1 $2" in
	"compose run") # --rm -v FILE:PATH:ro SERVICE WORDS
		box=boxes/$6 mount=${5#*:}
		cp "${5%%:*}" "$box/${mount%:ro}"
		shift 6
		"$box/enter" balsa "$@"
		rm "$box/${mount%:ro}"
		;;
	"compose up") # -d SERVICES
		shift 3
		for name in ${*:-$(ls boxes)}; do start "$name"; done
		;;
	esac
}

kubectl() {
	case $1 in
	create) # secret generic NAME --from-file FILE
		mkdir -p "secrets/$4.new"
		cp "$6" "secrets/$4.new"
		mv "secrets/$4.new" "secrets/$4"
		;;
	apply) for name in $(ls boxes); do start "$name"; done ;;
	exec) # POD -c CONTAINER -- WORDS
		box=boxes/$2
		shift 5
		"$box/enter" "$@"
		;;
	wait) for probe in boxes/balsa-?/ready; do patiently "$probe" > /dev/null; done ;;
	esac
}

systemctl() { # enable --now UNIT
	start "${3#*@}"
}
