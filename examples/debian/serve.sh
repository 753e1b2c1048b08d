# These changes to the image last as long as the attempt.
echo "server { listen 127.0.0.1:$PORT; return 200 'nginx works\n'; }" >/etc/nginx/sites-enabled/default
exec nginx -g 'daemon off; error_log stderr;'
