hamster_module(runtime
    SOURCES
        asio_impl.cc beast_impl.cc framed_read.cc cross_loop_stream.cc state_file.cc stop.cc sync.cc task.cc
        folder.cc waiter.cc world.cc
        real/cgroup.cc real/descriptors.cc real/disk.cc real/file.cc real/limits.cc real/local_process.cc real/loops.cc
        real/drives/calls.cc real/drives/devices.cc real/drives/drives.cc real/drives/threads.cc
        real/drives/hang_watchdog.cc real/network.cc real/node_tls.cc real/ignored_names.cc
        real/folder/linux_folder.cc real/folder/listing.cc real/folder/permissions.cc real/folder/reader.cc
        real/open_files.cc real/os.cc real/pem_files.cc real/pool.cc real/priority.cc real/program.cc real/resolver.cc
        real/shortage.cc real/socket.cc real/space.cc real/systemd_notifier.cc real/text_file.cc real/tls.cc real/tls_context.cc
        real/tls_write_buffer.cc real/unix_socket.cc real/file_system_trial.cc real/private_files.cc
    DEPS hamster_base ext_cares ext_openssl)
if(BUILD_TESTING)
    hamster_module(runtime_sim
        SOURCES
            sim/connection.cc sim/disk.cc sim/disk_state.cc sim/file_state.cc sim/image.cc
            sim/drives.cc sim/mounts.cc sim/network.cc sim/scheduler.cc sim/simulator.cc sim/volume.cc
        DEPS hamster_runtime)
endif()
hamster_test(runtime
    SOURCES
        real/cgroup_test.cc real/drives/devices_test.cc real/drives/drives_test.cc real/drives/threads_test.cc
        sim/drives_test.cc
        stop_test.cc sync_test.cc real/time_mixed_random_test.cc
        real/disk_test.cc real/network_test.cc real/node_tls_test.cc real/pool_test.cc real/program_test.cc
        sim/disk_test.cc sim/link_test.cc sim/network_test.cc sim/node_stream_test.cc
        sim/pause_test.cc sim/simulator_test.cc)
