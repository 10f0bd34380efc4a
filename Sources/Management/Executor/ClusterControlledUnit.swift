/// The shell scripts that start and stop a systemd unit and manage its drop-in file. `$0` is the unit, and the
/// arguments are the candidate paths of systemctl.
///
/// At host shutdown, systemd would stop the unit at the same time as the daemon, and the cluster would treat that as a
/// failure. The drop-in therefore orders the unit before the daemon, so that systemd does not stop it until the daemon
/// has exited. The drop-in must be removed before the cluster stops the unit. Otherwise systemd and the daemon would
/// wait for each other.
///
/// - Source: systemd.unit(5), "Before=": units are stopped in reverse order.
enum ClusterControlledUnit {
    static let start =
        find + """
            if [ ! -e "$directory/50-lockstep.conf" ]; then
                umask 022 # systemd warns about a drop-in that other users cannot read.
                mkdir -p "$directory" && printf '%s\\n' '# Present while the cluster manages this unit.' '[Unit]' 'Before=lockstepd.service' \\
                    '[Service]' 'Restart=no' >"$directory/50-lockstep.conf" && "$program" daemon-reload
            fi
            exec "$program" --no-pager start "$0"
            """

    static let stop =
        find + """
            if [ -e "$directory/50-lockstep.conf" ]; then
                rm -f "$directory/50-lockstep.conf"; rmdir "$directory" 2>/dev/null; "$program" daemon-reload
            fi
            "$program" --no-pager stop "$0" && exit
            status=$?
            # systemd also refuses to stop some units that are not running, such as devices.
            [ "$("$program" show -p ActiveState --value "$0")/$("$program" show -p Job --value "$0")" = inactive/ ] || exit $status
            """

    /// The exit status of systemctl and of these scripts for a unit that does not exist, and so cannot be active.
    ///
    /// A unit whose file is deleted while it runs still exists for systemd, and stops normally.
    static let noSuchUnit: Int32 = 5

    /// A script fragment that locates systemctl, and rules out the nonexistent units that systemctl would report as a
    /// generic error.
    ///
    /// - Source: sd_booted(3), for the directory that shows that systemd is running.
    private static let find = """
        directory=/run/systemd/system/$0.d
        [ -d /run/systemd/system ] || { echo "systemd is not running on this node" >&2; exit \(noSuchUnit); }
        case ${0%.*} in
        @*) echo "$0 is not a valid unit name" >&2; exit \(noSuchUnit) ;;
        *@*@) ;;
        *@) echo "$0 is a template; add an instance name after the @" >&2; exit \(noSuchUnit) ;;
        esac
        [ ${#0} -le 255 ] || { echo "the unit name has more than 255 characters" >&2; exit \(noSuchUnit); }
        for program; do [ ! -x "$program" ] || break; done
        [ -x "$program" ] || { echo "systemctl not found" >&2; exit 1; }

        """
}
